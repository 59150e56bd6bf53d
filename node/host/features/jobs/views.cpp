#include "node/host/features/jobs/views.h"

#include "node/agent/facts.h"
#include "node/api/progress.h"
#include "node/base/cause.h"
#include "node/base/rendezvous.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/batch_views.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/features/jobs/job_platforms.h"
#include "node/host/features/jobs/open_access.h"
#include "node/host/features/jobs/queue_views.h"
#include "node/host/features/jobs/release_view.h"
#include "node/host/features/jobs/run_routes.h"
#include "node/host/features/jobs/slot_views.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/features/jobs/volume_remarks.h"
#include "node/images/copier.h"
#include "node/job/one_off.h"
#include "node/job/platform.h"
#include "node/job/text.h"
#include "node/platform/sys/clock.h"
#include "placement/rules/hooks/hook_data.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/room/queued_work.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;

bool is_unplaced(const api::Slot& slot) {
    return slot.state == "pending" || slot.state == "waiting";
}

// A replica that has completed is not meant to run any more.
std::uint32_t count_completed(const ClusterView& agent, const placement::JobSummary& job) {
    if (job.healthy >= job.wanted) return 0;
    const auto count =
        std::ranges::count(slots_of(agent, job.name, job.spec), "complete", &api::Slot::state);
    return std::min(static_cast<std::uint32_t>(count), job.wanted - job.healthy);
}

// The replicas of a service wait for ever behind a hook that has failed.
std::string with_hook_result(const placement::View& view, const job::Spec& spec,
                             const std::string& state) {
    return state == "starting" && placement::failed_hook(view, spec) ? "failed" : state;
}

const char* word_for(placement::HookData data) {
    if (data == placement::HookData::Current) return "";
    if (data == placement::HookData::Uncopied) return "uncopied";
    return data == placement::HookData::StandbyAbsent ? "standby-absent" : "outdated";
}

// `shown` is the JSON of the specification. The caller adds the counts and the state.
api::JobSummary summarize_job(const ClusterView& agent, const job::Spec& spec, const json& shown,
                              WallTime now) {
    api::JobSummary out{.name = spec.name,
                        .image = spec.container.image,
                        .mode = shown.at("mode"),
                        .ports = shown.at("ports"),
                        .generation = agent.view().jobs.at(spec.name).gen,
                        .conflict = agent.store().map().conflict(job::key_of(spec.name))};
    if (job::is_hook(spec)) out.hooks = shown.at("hooks");
    out.hook_data = word_for(placement::judge_hook(agent.view(), spec).data);
    if (spec.ttl_ms != 0) {
        out.expires = show_time(spec.expires);
        out.expired = agent.view().is_expired(spec);
    }
    add_trigger(spec, now, out);
    add_run_summary(agent, spec, out);
    return out;
}

// The versions of a key that lost against the winner: who wrote each, and when.
std::vector<api::Losing> losing(const ClusterView& agent, const std::string& key) {
    std::vector<api::Losing> out;
    for (const auto& version : agent.store().map().losing(key)) {
        out.push_back({.author = display_name(agent, version.author),
                       .at = show_time(version.wall),
                       .deleted = version.tombstone});
    }
    return out;
}

}  // namespace

std::vector<api::LoneImage> view_lone_images(const ClusterView& agent) {
    std::vector<api::LoneImage> out;
    for (const auto& [image, node] : images::lone_images(agent)) {
        out.push_back(
            {.image = image.substr(0, image.find('@')), .node = display_name(agent, node)});
    }
    return out;
}

void add_totals(const ClusterView& agent, api::Status& status) {
    const auto jobs = agent.jobs();
    for (const auto& job : jobs) {
        if (job::is_hook(job.spec) || job::is_one_off(job.name)) continue;
        status.replicas_wanted += job.wanted;
        status.replicas_complete += count_completed(agent, job);
        status.replicas_healthy += job.healthy;
    }
    status.jobs = jobs.size();
    status.releases = view_releases(agent.view());
    const auto& ledger = agent.ledger();
    status.capacity = view_resources(ledger.capacity());
    status.committed = view_resources(ledger.used());
}

std::vector<api::JobLine> view_jobs(const ClusterView& agent, Instant now, WallTime wall) {
    std::vector<api::JobLine> out;
    placement::QueuedWork work{agent.view(), now};
    for (const auto& job : agent.jobs()) {
        const auto slots = slots_of(agent, job.name, job.spec);
        api::JobLine line{summarize_job(agent, job.spec, to_json(job.spec), wall)};
        line.rank = view_rank(agent.view(), job.spec);
        line.replicas = job.wanted;
        line.healthy = job.healthy;
        line.pending = static_cast<std::uint64_t>(std::ranges::count_if(slots, is_unplaced));
        if (const auto queued = line.pending == 0 ? 0 : work.of(job.spec).count; queued != 0) {
            line.queued =
                api::Queued{queued, show_time(unplaced_since(agent, job.spec, now, wall))};
        }
        line.sealed = agent.view().jobs.at(job.name).sealed_at != 0;
        for (const auto& schedule : job.spec.schedule) {
            line.schedules.push_back(schedule.cron + " " + schedule.timezone);
        }
        line.release = unfinished_release(agent.view(), job.spec);
        line.state = with_hook_result(
            agent.view(), job.spec, api::job_state(line, api::or_empty(line.release).state, slots));
        out.push_back(std::move(line));
    }
    return out;
}

std::vector<api::JobSlot> view_slots(const ClusterView& agent, Instant now) {
    std::vector<api::JobSlot> out;
    placement::QueuedWork work{agent.view(), now};
    for (const auto& job : agent.jobs()) {
        auto slots = slots_of(agent, job.name, job.spec);
        describe_waits_for_room(agent.view(), job.spec, work, slots);
        for (auto& slot : slots) {
            out.push_back({std::move(slot), job.name});
        }
    }
    return out;
}

std::optional<json> view_job(const ClusterView& agent, const std::string& name, Instant now,
                             WallTime wall) {
    const auto* spec = agent.view().spec(name);
    if (spec == nullptr) return std::nullopt;
    json shown = to_json(*spec, agent.store());
    api::JobStatus out{summarize_job(agent, *spec, shown, wall)};
    out.losing = losing(agent, job::key_of(name));
    out.healthy = agent.summary_of(*spec).healthy;
    out.slots = slots_of(agent, name, *spec);
    placement::QueuedWork work{agent.view(), now};
    describe_waits_for_room(agent.view(), *spec, work, out.slots);
    out.replicas = out.slots.size();
    if (job::has_trigger(*spec)) {  // It has no slots between its runs.
        out.replicas = spec->global ? placement::slots_when_running(agent.view(), *spec).size()
                                    : std::size_t{spec->replicas};
    }
    add_runs(agent, *spec, out);
    out.timezone_outdated = has_outdated_time_zone(*spec, wall);
    out.platforms = job::platform_names(spec->container.architectures);
    out.platforms_outdated = has_outdated_platforms(agent, *spec);
    out.open_access = open_access_of(agent, *spec);
    add_release_details(agent, *spec, wall, out);
    out.state =
        with_hook_result(agent.view(), *spec, api::job_state(out, out.release->state, out.slots));
    shown.update(api::write_json(std::move(out)));
    return shown;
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
    return reason.cause == Cause::Unknown ? Cause::Other : reason.cause;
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

std::vector<std::string> reasons_in(const placement::Verdict& verdict, const job::Spec& spec) {
    const bool has_volumes = !job::volumes_of(spec.container.mounts, 0).empty();
    std::vector<std::string> out;
    for (const auto& reason : verdict.reasons) {
        std::string text{to_string(reason.filter)};
        // An update in place binds a slot to its node as a volume does, with the same filter.
        if (reason.filter == placement::Filter::Volume && !has_volumes) text = "update";
        // Cordons, drains and shutdowns share the filter of a node that leaves the cluster.
        if (reason.filter == placement::Filter::Draining &&
            cause_of(reason) != Cause::NodeLeaving) {
            text = "maintenance";
        }
        // These reasons travel with a filter that older nodes know.
        if (reason.cause == Cause::Queued || reason.cause == Cause::RoomKept) text = "queue";
        if (reason.cause == Cause::Preempted) text = "priority";
        out.push_back(text.append(": ").append(reason.detail));
    }
    return out;
}

// Since its last bid, the node may also have been lost or uncordoned.
api::Bid current_bid(const ClusterView& cluster, const job::Spec& spec,
                     const placement::Verdict& last, Instant now) {
    const auto& view = cluster.view();
    auto verdict = with_current_constraints(last, view, spec);
    const auto facts = view.facts.find(verdict.node);
    const bool is_open = facts != view.facts.end() && !facts->second.draining &&
                         facts->second.availability.is_open();
    for (auto& reason : verdict.reasons) {
        if (!is_open || reason.filter != placement::Filter::Draining) continue;
        reason.detail = "is open now, but has not been asked again";
    }
    api::Bid out{.node = display_name(cluster, verdict.node),
                 .bids = verdict.bids,
                 .price = verdict.price,
                 .reasons = reasons_in(verdict, spec),
                 .age_s = static_cast<double>((now - verdict.at).count()) / 1e6};
    for (const auto& reason : verdict.reasons) {
        out.causes.emplace_back(to_string(cause_of(reason)));
    }
    if (out.bids && !view.is_present(verdict.node)) {
        out.bids = false;
        out.price = 0;
        out.reasons.emplace_back("absent: is ")
            .append(to_string(standing_of(cluster, verdict.node)));
        out.causes.emplace_back(to_string(Cause::Other));
    }
    return out;
}

// `sentence` is the coordinator's explanation for the whole job.
StatusText why_unplaced(const ClusterView& cluster, const job::Spec& spec, const api::Slot& slot,
                        const std::string& sentence) {
    const auto& view = cluster.view();
    const auto index = static_cast<std::uint32_t>(slot.index);
    const bool is_waiting = slot.state == "waiting";
    // Why the slot has no replica says more than where the last one was.
    const bool says_why = is_waiting || !volume_away(cluster, spec.name, index).empty();
    auto why = says_why || sentence.empty() ? with_code(slot.detail) : own_words(sentence);
    if (!is_waiting && lacks_volumes(view, spec, index)) {
        why.code.cause = Cause::VolumeUnavailable;
    } else if (!is_waiting && awaits_volumes(view, spec, index)) {
        why.code.cause = Cause::TakeoverPending;
    } else if (!says_why && cluster.queued_since(spec.name) != kNever) {
        why.code.cause = Cause::Queued;
    } else if (slot.detail.code.cause == Cause::Preempted) {
        why.code.cause = Cause::Preempted;
    }
    return why;
}

}  // namespace

std::optional<api::Explanation> view_explain(const ClusterView& agent, Instant now, WallTime wall,
                                             const std::string& name) {
    const auto& view = agent.view();
    const auto* spec = view.spec(name);
    if (spec == nullptr) return std::nullopt;
    api::Explanation out;
    const auto sentence = agent.sentence(name);
    const auto slots = slots_of(agent, name, *spec);
    if (agent.queued_since(name) != kNever) {
        const WallTime since = unplaced_since(agent, *spec, now, wall);
        out.queued_s = static_cast<double>(wall.ms - since.ms) / 1e3;
    }
    for (const auto& slot : slots) {
        if (!is_unplaced(slot)) continue;
        const auto why = why_unplaced(agent, *spec, slot, sentence);
        out.pending.push_back({static_cast<std::uint32_t>(slot.index), why, slot.of});
    }
    for (const auto& last : agent.verdicts(name)) {
        out.nodes.push_back(current_bid(agent, *spec, last, now));
    }
    std::ranges::sort(out.nodes, {}, &api::Bid::node);
    out.name = name;
    out.rank = view_rank(view, *spec);
    out.coordinator = display_name(agent, coordinator_of(view, name));
    out.wanted = slots.size();
    out.healthy = agent.summary_of(*spec).healthy;
    if (out.pending.empty()) out.remark = with_stale_copies(agent, *spec, sentence);
    out.release = unfinished_release(view, *spec);
    return out;
}

}  // namespace shoal::host
