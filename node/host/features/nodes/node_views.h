// The nodes of the cluster as one of them sees them, as the JSON of docs/reference/api.md.
#pragma once

#include "node/host/core/sight.h"
#include "node/host/view/cluster_view.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

[[nodiscard]] nlohmann::json view_nodes(const Sight& sight);
[[nodiscard]] nlohmann::json view_node(const Sight& sight, const NodeId& node);

// Counts by standing, for status.
[[nodiscard]] nlohmann::json view_standings(const ClusterView& cluster);

}  // namespace shoal::host
