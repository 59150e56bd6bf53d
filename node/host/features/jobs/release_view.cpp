#include "node/host/features/jobs/release_view.h"

#include "node/agent/release_records.h"
#include "node/agent/secret_content.h"
#include "node/api/progress.h"
#include "node/host/core/node_names.h"
#include "placement/rules/release_report.h"
#include "placement/rules/released_secret.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::size_t kReleasesListedMax = 64;

api::ReleaseLine release_line(const placement::ReleaseReport& report, const job::Spec& spec) {
    return {.state = std::string{to_string(report.state)},
            .generation = report.generation,
            .summary = placement::release_summary(report, spec)};
}

// Says that a release has ended without the change that it had deferred.
std::string postponement_report(const placement::View& view, const job::Spec& stored) {
    using enum placement::ReleaseResult;
    const auto& outcome = view.outcome_for(stored);
    if (!stored.marks->deferred || outcome.result == None || outcome.result == Succeeded ||
        placement::is_undone(stored, outcome.result) ||
        std::ranges::count(outcome.applied, stored.name) != 0) {
        return {};
    }
    return stored.name +
           (stored.marks->ends_job() ? " was not removed" : " keeps its earlier version") +
           ", because release " + std::to_string(stored.marks->release.number) +
           " has not succeeded: shoal up";
}

// Warns if concurrent releases have each written jobs of the project, and none has followed them.
void warn_of_mixture(const placement::View& view, std::string_view project, api::Warnings& out) {
    std::map<std::uint64_t, std::map<SubmissionId, std::string>> releases;
    for (const auto& name : agent::released_jobs(view, std::string{project})) {
        const job::Spec* marked = view.marked(name);
        if (marked == nullptr || placement::is_undone(*marked, view.outcome_for(*marked).result))
            continue;
        // A release that has only scaled or restarted jobs leaves its number to the next one.
        if (marked->release.id != marked->marks->release.id && !marked->marks->ends_job()) continue;
        auto& example = releases[marked->marks->release.number][marked->marks->release.id];
        if (example.empty() || !marked->marks->ends_job()) example = name;
    }
    if (releases.empty() || releases.rbegin()->second.size() < 2) return;
    const auto& [number, jobs] = *releases.rbegin();
    out.push_back({.kind = "release",
                   .text = jobs.begin()->second + " and " + jobs.rbegin()->second +
                           " come from different concurrent releases with the number " +
                           std::to_string(number) + "; deploy the intended file: shoal up",
                   .job = jobs.begin()->second});
}

// The failure of a secret's own release is reported as that of its jobs.
bool is_reverted_by_other_command(const placement::View& view,
                                  const placement::SecretRecord& secret) {
    using enum placement::SecretTrial;
    const auto trial = placement::secret_trial(view, secret.release);
    if (trial == None || trial == Open) return false;
    const auto earlier = placement::earlier_secret(secret);
    return earlier && earlier->value != secret.value &&
           (trial == Abandoned ||
            view.project_release(secret.release)->info.number != secret.number);
}

api::Warning reverted_secret_warning(const std::string& name, const placement::SecretRecord& secret,
                                     const std::string& user) {
    return {
        .kind = "secret-reverted",
        .text =
            "secret '" + name +
            "' has its previous value again, because another command "
            "followed before the new one was proven; store the intended value: shoal secret put " +
            name + (secret.project.empty() ? "" : " --project " + secret.project) + " --release " +
            placement::project_of_release(secret.release),
        .job = user};
}

}  // namespace

std::optional<api::ReleaseLine> unfinished_release(const placement::View& view,
                                                   const job::Spec& spec) {
    const auto report = placement::report_release(view, spec);
    if (report.state == placement::ReleaseState::Current) return std::nullopt;
    return release_line(report, spec);
}

void add_release_details(const ClusterView& cluster, const job::Spec& spec, WallTime now,
                         api::JobStatus& out) {
    const auto report = placement::report_release(cluster.view(), spec);
    const job::Spec& wish = *cluster.view().wish(spec.name);
    if (const auto& before = wish.before) {
        out.before = {.generation = before->template_gen,
                      .release = placement::release_number(before->release, before->template_gen),
                      .image = before->container.image};
    }
    const auto wait = placement::configured_wait(spec, out.slots.size());
    // A job with runs has no replicas between them, so a new version has none to replace.
    const auto status =
        job::has_trigger(spec) ? api::ReleaseStatus{.steady = true} : api::release_status(out, now);
    auto& release = out.release.emplace(api::Release{release_line(report, spec), status});
    release.number = agent::release_of(cluster.store(), wish).number;
    release.awaits_verdict = report.awaits_verdict;
    release.wait_ms = static_cast<std::uint64_t>(wait / std::chrono::milliseconds{1});
    if (report.awaits_verdict) release.steady = false;
    if (const auto& canary = report.canary) {
        release.canary = {
            .wanted = canary->wanted, .ready = canary->ready, .weight = canary->weight};
    }
    release.retires = cluster.view().release(spec.name).retires;
    release.deferred = cluster.view().release(spec.name).alternative &&
                       cluster.view().marked(spec.name)->marks->deferred;
    release.removed_guards = report.removed_guards;
    if (report.failure) release.failure = view_failure(cluster, *report.failure, report.reason);
}

api::ReleaseFailure view_failure(const ClusterView& cluster,
                                 const placement::ReleaseVerdict& verdict,
                                 const StatusText& reason) {
    return {reason, verdict.index, display_name(cluster, verdict.node), verdict.epoch,
            verdict.hook};
}

api::Warnings release_warnings(const placement::View& view) {
    api::Warnings out;
    std::string_view project;
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec || !known.marked) continue;
        if (project != job::project_of(name)) {
            project = job::project_of(name);
            warn_of_mixture(view, project, out);
        }
        auto text = placement::stall_report(view, *known.spec);
        if (text.empty()) text = postponement_report(view, *known.marked);
        if (!text.empty()) out.push_back({.kind = "release", .text = std::move(text), .job = name});
    }
    return out;
}

api::Warnings reverted_secret_warnings(const ClusterView& cluster) {
    const auto& view = cluster.view();
    api::Warnings out;
    for (const auto& [name, scope] : view.secrets.all()) {
        const auto secret = agent::find_secret(cluster.store(), name);
        if (!secret || !is_reverted_by_other_command(view, *secret)) continue;
        for (const auto& user : view.secrets.users(name)) {
            if (job::project_of(user) != placement::project_of_release(secret->release)) continue;
            out.push_back(reverted_secret_warning(name, *secret, user));
            break;
        }
    }
    return out;
}

void add_release_to_slots(const placement::View& view, const job::Spec& spec,
                          std::vector<api::Slot>& slots) {
    const auto report = placement::report_release(view, spec);
    const bool is_paused = report.state == placement::ReleaseState::Paused;
    if (!is_paused && !report.failure) return;
    for (auto& slot : slots) {
        const bool is_concerned = is_paused ? slot.outdated : slot.index == report.failure->index;
        if (!is_concerned) continue;
        const auto own = with_code(slot.detail);
        const auto summary = placement::release_summary(report, spec);
        const bool is_repeated = summary.text.find(own.text) != std::string::npos;
        slot.detail = is_repeated ? summary : own + own_words("; ") + summary;
    }
}

std::vector<api::JobRelease> view_releases(const placement::View& view) {
    std::vector<api::JobRelease> out;
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec) continue;
        if (const auto line = unfinished_release(view, *known.spec)) out.push_back({*line, name});
        if (out.size() == kReleasesListedMax) break;
    }
    return out;
}

}  // namespace shoal::host
