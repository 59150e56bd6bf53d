// The nodes of the cluster as one of them sees them, as the JSON of docs/reference/api.md.
#pragma once

#include "node/api/endpoints/nodes.h"
#include "node/host/core/sight.h"
#include "node/platform/view/cluster_view.h"

namespace shoal::host {

[[nodiscard]] std::vector<api::Node> view_nodes(const Sight& sight, WallTime wall);
[[nodiscard]] api::NodeDetails view_node(const Sight& sight, const NodeId& node);

// Counts by standing, for status.
[[nodiscard]] std::map<std::string, std::uint64_t> view_standings(const ClusterView& cluster,
                                                                  WallTime wall);

}  // namespace shoal::host
