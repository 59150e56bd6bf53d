// The network of containers, as the API shows it.
#pragma once

#include "node/api/endpoints/status.h"
#include "node/api/warning.h"
#include "node/host/core/sight.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host {

// For the status; null where containers have no network of their own.
[[nodiscard]] std::optional<api::Network> view_network(const Sight& sight);

// "way" and "way_detail": how containers here reach those of that node, and why not by the tunnel.
void add_way(const Sight& sight, const NodeId& node, api::Link& link);

// The present nodes whose containers this node cannot reach, each with its address.
[[nodiscard]] std::map<NodeId, std::string> unreached_nodes(const Sight& sight);

// Empty: it has none, or its node has not told.
[[nodiscard]] std::string view_address(const ClusterView& cluster, const placement::Held& held);

[[nodiscard]] api::Warnings network_warnings(const Sight& sight);

}  // namespace shoal::host
