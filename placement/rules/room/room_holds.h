// The replicas for which a node keeps room before anybody asks, because their volumes are about to
// become its own: by a takeover, or by a move.
#pragma once

#include "placement/rules/copy_groups.h"

#include <vector>

namespace shoal::placement {

// Without those that the node runs already.
[[nodiscard]] std::vector<GroupReplica> expected_replicas(const View& view, const NodeId& node,
                                                          Instant now);

}  // namespace shoal::placement
