#include "node/host/features/services/takeover_candidates.h"

#include "node/host/features/services/registrations.h"

#include <utility>

namespace shoal::host {

catalog::ServiceFacts TakeoverCandidates::select(const ClusterView& cluster,
                                                 const Changes& changes) {
    auto ids = std::exchange(contested_, {});
    add_changed_registration_ids(cluster, changes, seen_, ids);
    for (const auto& [node, log] : cluster.store().logs()) {
        if (!cluster.view().is_present(node)) add_registration_ids(cluster, node, ids);
    }
    catalog::ServiceFacts out;
    for (const auto& [id, facts] : registrations_by_id(cluster, ids)) {
        const auto& [holder, value] = facts.front();
        // Only its author withdraws a revocation whose registration has gone.
        const bool is_contested = facts.size() > 1 || (holder == cluster.self() &&
                                                       !catalog::decode_registration(value.view()));
        if (is_contested) contested_.insert(id);
        if (is_contested || !cluster.view().is_present(holder))
            out.insert(out.end(), facts.begin(), facts.end());
    }
    return out;
}

}  // namespace shoal::host
