// The nodes of the cluster in the shapes that clients of Consul read.
#pragma once

#include "node/host/features/services/directory.h"

#include <nlohmann/json.hpp>

namespace shoal::host::consul {

[[nodiscard]] nlohmann::json self_of(const ClusterView& cluster);
[[nodiscard]] nlohmann::json version_json();
[[nodiscard]] nlohmann::json node_of(const Listing& listing, const NodeId& id);
// Those that are present.
[[nodiscard]] nlohmann::json nodes_of(const Listing& listing);
// Those that are lost or have left, too.
[[nodiscard]] nlohmann::json members_of(const ClusterView& cluster);

}  // namespace shoal::host::consul
