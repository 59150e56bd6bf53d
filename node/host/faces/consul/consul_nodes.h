// The nodes of the cluster in the shapes that clients of Consul read.
#pragma once

#include "node/agent/agent.h"

#include <nlohmann/json.hpp>

namespace shoal::host::consul {

[[nodiscard]] nlohmann::json self_of(const agent::Agent& agent);
[[nodiscard]] nlohmann::json version_json();
[[nodiscard]] nlohmann::json node_of(const agent::Agent& agent, const NodeId& id);
// Those that are present.
[[nodiscard]] nlohmann::json nodes_of(const agent::Agent& agent);
// Those that are lost or have left, too.
[[nodiscard]] nlohmann::json members_of(const agent::Agent& agent);

}  // namespace shoal::host::consul
