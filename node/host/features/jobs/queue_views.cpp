#include "node/host/features/jobs/queue_views.h"

#include "placement/rules/room/precedence.h"

#include <algorithm>
#include <chrono>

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

}  // namespace

api::JobRank view_rank(const placement::View& view, const job::Spec& spec) {
    return {.effective_priority = placement::effective_priority(view, spec),
            .work_class = name_of_class(placement::work_class(spec))};
}

WallTime unplaced_since(const ClusterView& cluster, const job::Spec& spec, Instant now,
                        WallTime wall) {
    const auto& view = cluster.view();
    const auto* written = cluster.store().find(job::key_of(spec.name));
    auto ms = std::max({written == nullptr ? wall.ms : written->wall.ms, spec.run.time_ms,
                        last_replica_change_ms(view, spec.name, now, wall)});
    for (const auto& dependency : spec.after) {
        ms = std::max(ms, last_replica_change_ms(view, dependency.job, now, wall));
    }
    return {std::min(ms, wall.ms)};
}

}  // namespace shoal::host
