#include "node/host/features/jobs/views.h"

#include "node/agent/facts.h"
#include "node/api/release_status.h"
#include "node/api/released_texts.h"
#include "node/base/rendezvous.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/batch_views.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/features/jobs/job_platforms.h"
#include "node/host/features/jobs/release_view.h"
#include "node/host/features/jobs/run_routes.h"
#include "node/host/features/jobs/slot_views.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/features/jobs/volume_remarks.h"
#include "node/host/images/copier.h"
#include "node/host/router/status_json.h"
#include "node/host/sys/clock.h"
#include "node/job/platform.h"
#include "node/job/text.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;

bool is_unplaced(const json& slot) {
    return slot["state"] == "pending" || slot["state"] == "waiting";
}

bool in_conflict(const ClusterView& agent, const std::string& key) {
    return agent.store().map().conflict(key);
}

void add_expiry(const placement::View& view, const job::Spec& spec, json& out) {
    if (spec.ttl_ms == 0) return;
    out["expires"] = show_time(spec.expires);
    out["expired"] = view.is_expired(spec);
}

// The versions of a key that lost against the winner: who wrote each, and when.
json losing(const ClusterView& agent, const std::string& key) {
    json out = json::array();
    for (const auto& version : agent.store().map().losing(key)) {
        out.push_back({{"author", display_name(agent, version.author)},
                       {"at", show_time(version.wall)},
                       {"deleted", version.tombstone}});
    }
    return out;
}

}  // namespace

json view_lone_images(const ClusterView& agent) {
    json out = json::array();
    for (const auto& [image, node] : images::lone_images(agent)) {
        out.push_back(
            {{"image", image.substr(0, image.find('@'))}, {"node", display_name(agent, node)}});
    }
    return out;
}

void add_totals(const ClusterView& agent, json& status) {
    std::uint64_t wanted = 0;
    std::uint64_t healthy = 0;
    const auto jobs = agent.jobs();
    for (const auto& job : jobs) {
        if (job::is_hook(job.spec)) continue;
        wanted += job.wanted;
        healthy += job.healthy;
    }
    status["jobs"] = jobs.size();
    status["replicas_wanted"] = wanted;
    status["replicas_healthy"] = healthy;
    status["releases"] = view_releases(agent.view());
    const auto& ledger = agent.ledger();
    status["capacity"] = to_json(ledger.capacity());
    status["committed"] = to_json(ledger.used());
}

json view_jobs(const ClusterView& agent) {
    json out = json::array();
    for (const auto& job : agent.jobs()) {
        std::uint32_t pending = 0;
        for (const auto& slot : slots_of(agent, job.name, job.spec)) {
            if (is_unplaced(slot)) ++pending;
        }
        out.push_back({{"name", job.name},
                       {"image", job.spec.container.image},
                       {"mode", to_json(job.spec)["mode"]},
                       {"replicas", job.wanted},
                       {"healthy", job.healthy},
                       {"pending", pending},
                       {"ports", to_json(job.spec)["ports"]},
                       {"generation", agent.view().jobs.at(job.name).gen},
                       {"conflict", in_conflict(agent, job::key_of(job.name))}});
        if (agent.view().jobs.at(job.name).sealed_at != 0) out.back()["sealed"] = true;
        if (job::is_hook(job.spec)) out.back()["hooks"] = to_json(job.spec)["hooks"];
        add_expiry(agent.view(), job.spec, out.back());
        add_release_line(agent.view(), job.spec, out.back());
    }
    return out;
}

json view_slots(const ClusterView& agent) {
    json out = json::array();
    for (const auto& job : agent.jobs()) {
        for (auto& slot : slots_of(agent, job.name, job.spec)) {
            slot["job"] = job.name;
            out.push_back(std::move(slot));
        }
    }
    return out;
}

std::optional<json> view_job(const ClusterView& agent, const std::string& name, WallTime now) {
    const auto* spec = agent.view().spec(name);
    if (spec == nullptr) return std::nullopt;
    json out = to_json(*spec, agent.store());
    out["generation"] = agent.view().jobs.at(name).gen;
    out["conflict"] = in_conflict(agent, job::key_of(name));
    out["losing"] = losing(agent, job::key_of(name));
    add_expiry(agent.view(), *spec, out);
    out["healthy"] = agent.summary_of(*spec).healthy;
    out["slots"] = slots_of(agent, name, *spec);
    out["replicas"] = out["slots"].size();
    out["release"] = api::release_json(api::release_status(out, now));
    if (job::has_trigger(*spec)) {
        // It has no replicas between its runs, and a new version of it has none to replace.
        out["replicas"] = spec->global ? placement::slots_when_running(agent.view(), *spec).size()
                                       : std::size_t{spec->replicas};
        out["release"] = api::release_json({.steady = true});
    }
    add_runs(agent, *spec, out);
    add_trigger(*spec, now, out);
    out["timezone_outdated"] = has_outdated_time_zone(*spec, now);
    out["platforms"] = job::platform_names(spec->container.architectures);
    out["platforms_outdated"] = has_outdated_platforms(agent, *spec);
    add_release_details(agent, *spec, out);
    return out;
}

NodeId coordinator_of(const placement::View& view, const std::string& job) {
    const auto key = view.order_key(job);
    const auto score = [&](const NodeId& id) {
        return std::make_tuple(rendezvous_score(key, id), id);
    };
    NodeId out = view.self;
    for (const auto& [node, peer] : view.peers) {
        if (!present(peer.standing) || placement::is_too_old(view, node, job)) continue;
        if (score(node) > score(out)) out = node;
    }
    return out;
}

namespace {

Cause cause_of(const placement::Reason& reason) {
    return api::with_code({reason.detail, {reason.cause}}).code.cause;
}

// A verdict is as old as the last round of bids, and the constraints may have changed since.
placement::Verdict with_current_constraints(placement::Verdict verdict, const placement::View& view,
                                            const job::Spec& spec) {
    constexpr auto kConstraint = placement::Filter::Constraint;
    const auto facts = view.facts.find(verdict.node);
    if (facts == view.facts.end()) return verdict;
    auto& reasons = verdict.reasons;
    const auto dropped = std::erase_if(
        reasons, [](const auto& reason) { return cause_of(reason) == Cause::ConstraintUnmet; });
    for (const auto& constraint : spec.constraints) {
        if (placement::holds(constraint, facts->second)) continue;
        reasons.push_back({kConstraint, 0, 0, "does not match " + job::to_string(constraint)});
        verdict.bids = false;
        verdict.price = 0;
    }
    if (dropped > 0 && reasons.empty()) {
        reasons.push_back(
            {kConstraint, 0, 0, "satisfies the constraints now, but has not been asked again"});
    }
    return verdict;
}

json reasons_in(const placement::Verdict& verdict, const job::Spec& spec) {
    const bool has_volumes = !job::volumes_of(spec.container.mounts, 0).empty();
    json out = json::array();
    for (const auto& reason : verdict.reasons) {
        std::string text{to_string(reason.filter)};
        // An update in place binds a slot to its node as a volume does, with the same filter.
        if (reason.filter == placement::Filter::Volume && !has_volumes) text = "update";
        // Cordons, drains and shutdowns share the filter of a node that leaves the cluster.
        if (reason.filter == placement::Filter::Draining &&
            cause_of(reason) != Cause::NodeLeaving) {
            text = "maintenance";
        }
        out.push_back(text.append(": ").append(reason.detail));
    }
    return out;
}

}  // namespace

std::optional<json> view_explain(const ClusterView& agent, Instant now, const std::string& name) {
    const auto& view = agent.view();
    const auto* spec = view.spec(name);
    if (spec == nullptr) return std::nullopt;
    json pending = json::array();
    const auto sentence = agent.sentence(name);
    const auto slots = slots_of(agent, name, *spec);
    for (const auto& slot : slots) {
        if (!is_unplaced(slot)) continue;
        // Why the slot has no replica says more than where the last one was.
        const bool says_why =
            slot["state"] == "waiting" || !volume_away(agent, name, slot["index"]).empty();
        auto why = says_why || sentence.empty() ? status_at(slot, "detail") : own_words(sentence);
        if (slot["state"] != "waiting" && lacks_volumes(view, *spec, slot["index"])) {
            why.code.cause = Cause::VolumeUnavailable;
        }
        json waits{{"index", slot["index"]}};
        put_status(waits, "sentence", why);
        if (slot.contains("of")) waits["of"] = slot["of"];
        pending.push_back(std::move(waits));
    }
    json nodes = json::array();
    for (const auto& last : agent.verdicts(name)) {
        const auto verdict = with_current_constraints(last, view, *spec);
        nodes.push_back({{"node", display_name(agent, verdict.node)},
                         {"bids", verdict.bids},
                         {"price", verdict.price},
                         {"reasons", reasons_in(verdict, *spec)},
                         {"age_s", static_cast<double>((now - verdict.at).count()) / 1e6}});
    }
    json out{{"name", name},
             {"coordinator", display_name(agent, coordinator_of(view, name))},
             {"wanted", slots.size()},
             {"healthy", agent.summary_of(*spec).healthy},
             {"pending", std::move(pending)},
             {"nodes", std::move(nodes)}};
    const auto remark = with_stale_copies(agent, *spec, sentence);
    if (out["pending"].empty() && !remark.empty()) out["remark"] = remark;
    add_release_line(view, *spec, out);
    return out;
}

}  // namespace shoal::host
