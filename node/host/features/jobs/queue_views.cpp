#include "node/host/features/jobs/queue_views.h"

#include "node/base/cause.h"
#include "placement/rules/room/precedence.h"

#include <algorithm>
#include <chrono>
#include <string>

namespace shoal::host {
namespace {

const char* name_of_class(placement::WorkClass work) {
    if (work == placement::WorkClass::Batch) return "batch";
    return work == placement::WorkClass::Temporary ? "temporary" : "service";
}

std::int64_t last_replica_change_ms(const placement::View& view, const std::string& job,
                                    Instant now, WallTime wall) {
    std::int64_t out = 0;
    for (const auto& [slot, claims] : view.claims_of_job(job)) {
        for (const auto& [owner, claim] : claims) {
            out = std::max(out, claim.since.ms);
            const auto peer = view.peers.find(owner.first);
            if (peer == view.peers.end() || present(peer->second.standing)) continue;
            const auto absence = now - peer->second.since;
            out = std::max(out, wall.ms - absence / std::chrono::milliseconds{1});
        }
    }
    for (auto at = view.preempted.lower_bound({job, 0});
         at != view.preempted.end() && at->first.job == job; ++at) {
        out = std::max(out, at->second.since.ms);
    }
    return out;
}

// With a parallelism, a task is queued only from the end of another one.
bool has_unstarted_tasks(const placement::View& view, const job::Spec& spec, Instant now) {
    if (!job::is_batch(spec) || spec.batch.parallelism != 0) return false;
    const auto is_of_this_run = [&](const auto& item) {
        return !placement::is_of_other_run(item.second, spec);
    };
    return std::ranges::any_of(placement::unplaced_slots(view, spec, now), [&](const auto& slot) {
        const placement::SlotId id{spec.name, slot.index};
        return !view.preempted.contains(id) &&
               std::ranges::none_of(view.claims_at(id), is_of_this_run);
    });
}

void add_to_detail(api::Slot& slot, const std::string& text, Cause cause) {
    slot.detail = slot.detail + own_words((slot.detail.empty() ? "" : "; ") + text, cause);
}

}  // namespace

api::JobRank view_rank(const placement::View& view, const job::Spec& spec) {
    return {.effective_priority = placement::effective_priority(view, spec),
            .work_class = name_of_class(placement::work_class(spec))};
}

WallTime unplaced_since(const ClusterView& cluster, const job::Spec& spec, Instant now,
                        WallTime wall) {
    const auto& view = cluster.view();
    const auto* written = cluster.store().find(job::key_of(spec.name));
    auto ms = std::max(written == nullptr ? wall.ms : written->wall.ms, spec.run.time_ms);
    if (!has_unstarted_tasks(view, spec, now))
        ms = std::max(ms, last_replica_change_ms(view, spec.name, now, wall));
    for (const auto& dependency : spec.after) {
        ms = std::max(ms, last_replica_change_ms(view, dependency.job, now, wall));
    }
    return {std::min(ms, wall.ms)};
}

void describe_waits_for_room(const placement::View& view, const job::Spec& spec,
                             placement::QueuedWork& work, std::vector<api::Slot>& slots) {
    if (std::ranges::count(slots, "pending", &api::Slot::state) == 0) return;
    const auto nodes = work.of(spec).nodes;
    const bool has_volumes = !job::volumes_of(spec.container.mounts, 0).empty();
    for (api::Slot& slot : slots) {
        if (slot.state != "pending") continue;
        const placement::WantedSlot wanted{static_cast<std::uint32_t>(slot.index)};
        const auto may_run_there = [&](const NodeId& node) {
            return !placement::is_bound_elsewhere(view, spec, wanted, node) &&
                   (slot.of.empty() || slot.of == view.name_of(node));
        };
        if (std::ranges::any_of(nodes, may_run_there)) {
            add_to_detail(slot, "queued for the room of batch tasks", Cause::Queued);
        } else if (has_volumes && slot.detail.code.cause == Cause::Preempted) {
            add_to_detail(slot, "its volume keeps it on its node; shoal explain " + spec.name,
                          Cause::Other);
        }
    }
}

}  // namespace shoal::host
