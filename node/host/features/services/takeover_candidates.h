// Selects the registrations that a takeover plan could change, so that it need not read the others.
#pragma once

#include "node/catalog/revocations.h"
#include "node/host/core/changes.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <set>
#include <string>

namespace shoal::host {

class TakeoverCandidates {
public:
    // Returns the records of the IDs that an absent node has, or that have a revocation or several
    // holders. A registration whose only holder is present stays where it is.
    [[nodiscard]] catalog::ServiceFacts select(const ClusterView& cluster, const Changes& changes);

private:
    std::uint64_t seen_ = 0;           // the last change
    std::set<std::string> contested_;  // IDs with a revocation or several holders
};

}  // namespace shoal::host
