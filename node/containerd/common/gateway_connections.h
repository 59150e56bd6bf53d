// Finds out whether a gateway has a request at a replica, from the replica's own TCP sockets.
// Gateways close their idle connections soon, so an open one stands for a request.
#pragma once

#include "node/containerd/common/site.h"

#include <cstdint>
#include <istream>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

// The addresses of all nodes, and those that the other nodes have in the tunnel.
[[nodiscard]] std::set<std::string> gateway_addresses(const ServiceTable& services);

// The addresses that have an open connection to one of the ports. `table` is /proc/net/tcp or tcp6.
[[nodiscard]] std::set<std::string> connected_peers(std::istream& table,
                                                    const std::vector<std::uint16_t>& ports);

// Answers a check that has `idle_ports`.
[[nodiscard]] Awaitable<placement::CheckReport> run_idle_check(Site& site,
                                                               placement::CheckContainer request);

}  // namespace shoal::host::ctrd
