#include "placement/executor/pod_orphans.h"

namespace shoal::placement {

std::vector<std::string> orphans_of_pod(const Orphans& orphans, const ContainerId& replica) {
    std::vector<std::string> out;
    for (auto at = orphans.upper_bound(replica);
         at != orphans.end() && replica_id(at->first) == replica; ++at) {
        out.push_back(at->first.name);
    }
    return out;
}

void review_pod_orphan(const View& view, const Orphans& orphans, const ContainerId& id,
                       Effects& out) {
    const auto job = view.jobs.find(id.slot.job);
    if (job == view.jobs.end() || !orphans.contains(id)) return;
    const auto reason = job->second.spec ? StopReason::NoLedgerEntry : StopReason::JobDeleted;
    out.push_back(StopContainer{.id = id, .reason = reason, .keeps_network = true});
}

void orphan_ended(const View& view, Orphans& orphans, const ContainerId& id, Effects& out) {
    const ContainerId main = replica_id(id);
    if (orphans.erase(id) == 0 || id == main) return;
    if (!orphans_of_pod(orphans, main).empty() || orphans.contains(main)) return;
    const bool is_deleted = view.jobs.contains(id.slot.job) && view.spec(id.slot.job) == nullptr;
    out.push_back(
        StopContainer{main, is_deleted ? StopReason::JobDeleted : StopReason::NoLedgerEntry});
}

}  // namespace shoal::placement
