// Which nodes keep the standby copies of a group.
#pragma once

#include "placement/model/copy_records.h"
#include "placement/model/view.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// Adds standbys until there are enough, and releases the others once those are ready. `retained`
// is not released.
void choose_standbys(const View& view, Instant now, const std::optional<NodeId>& retained,
                     GroupRecord& group);

// The other nodes, in the order in which they should get the group.
[[nodiscard]] std::vector<NodeId> rank_copy_nodes(const View& view, const NodeId& holder,
                                                  const GroupRecord& group);

// The first of the nodes for which `obstacle` returns nothing. The error names the obstacles.
[[nodiscard]] Result<NodeId> first_without(
    const View& view, const std::vector<NodeId>& nodes,
    const std::function<std::string(const NodeId&)>& obstacle);

}  // namespace shoal::placement
