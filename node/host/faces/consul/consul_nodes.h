// The nodes of the cluster in the shapes that clients of Consul read.
#pragma once

#include "node/host/view/cluster_view.h"

#include <nlohmann/json.hpp>

namespace shoal::host::consul {

[[nodiscard]] nlohmann::json self_of(const ClusterView& cluster);
[[nodiscard]] nlohmann::json version_json();
[[nodiscard]] nlohmann::json node_of(const ClusterView& cluster, const NodeId& id);
// Those that are present.
[[nodiscard]] nlohmann::json nodes_of(const ClusterView& cluster);
// Those that are lost or have left, too.
[[nodiscard]] nlohmann::json members_of(const ClusterView& cluster);

}  // namespace shoal::host::consul
