#include "node/host/features/jobs/release_view.h"

#include "node/agent/release_records.h"
#include "node/host/core/node_names.h"
#include "node/host/router/status_json.h"
#include "placement/rules/release_report.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::size_t kReleasesListedMax = 64;

nlohmann::json release_line(const placement::ReleaseReport& report, const job::Spec& spec) {
    nlohmann::json out{{"state", std::string{to_string(report.state)}},
                       {"generation", report.generation}};
    put_status(out, "summary", placement::release_summary(report, spec));
    return out;
}

}  // namespace

void add_release_line(const placement::View& view, const job::Spec& spec, nlohmann::json& out) {
    const auto report = placement::report_release(view, spec);
    if (report.state != placement::ReleaseState::Current)
        out["release"] = release_line(report, spec);
}

void add_release_details(const ClusterView& cluster, const job::Spec& spec, nlohmann::json& out) {
    const auto report = placement::report_release(cluster.view(), spec);
    const job::Spec& wish = *cluster.view().wish(spec.name);
    if (const auto& before = wish.before) {
        out["before"] = {
            {"generation", before->template_gen},
            {"release", placement::release_number(before->release, before->template_gen)},
            {"image", before->container.image}};
    }
    const auto wait = placement::configured_wait(spec, out["slots"].size());
    auto& release = out["release"];
    release.update(release_line(report, spec));
    release["number"] = agent::release_of(cluster.store(), wish).number;
    release["awaits_verdict"] = report.awaits_verdict;
    release["wait_ms"] = std::chrono::duration_cast<std::chrono::milliseconds>(wait).count();
    if (report.awaits_verdict) release["steady"] = false;
    if (const auto& canary = report.canary) {
        release["canary"] = {
            {"wanted", canary->wanted}, {"ready", canary->ready}, {"weight", canary->weight}};
    }
    if (!report.failure) return;
    release["failure"] = {{"index", report.failure->index},
                          {"node", display_name(cluster, report.failure->node)},
                          {"epoch", report.failure->epoch}};
    put_status(release["failure"], "reason", report.reason);
    if (!report.failure->hook.empty()) release["failure"]["hook"] = report.failure->hook;
}

void add_release_to_slots(const placement::View& view, const job::Spec& spec,
                          nlohmann::json& slots) {
    const auto report = placement::report_release(view, spec);
    const bool is_paused = report.state == placement::ReleaseState::Paused;
    if (!is_paused && !report.failure) return;
    for (auto& slot : slots) {
        const bool is_concerned =
            is_paused ? slot.contains("outdated") : slot["index"] == report.failure->index;
        if (!is_concerned) continue;
        const auto own = status_at(slot, "detail");
        const auto summary = placement::release_summary(report, spec);
        const bool is_repeated = summary.text.find(own.text) != std::string::npos;
        put_status(slot, "detail", is_repeated ? summary : own + own_words("; ") + summary);
    }
}

nlohmann::json view_releases(const placement::View& view) {
    auto out = nlohmann::json::array();
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec) continue;
        const auto report = placement::report_release(view, *known.spec);
        if (report.state == placement::ReleaseState::Current) continue;
        out.push_back(release_line(report, *known.spec));
        out.back()["job"] = name;
        if (out.size() == kReleasesListedMax) break;
    }
    return out;
}

}  // namespace shoal::host
