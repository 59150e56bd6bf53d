// What `status`, `doctor` and `node reachability` say of the network of the containers.
#pragma once

#include "cli/nodes/checks.h"
#include "cli/nodes/links.h"
#include "cli/text/json.h"

#include <string>
#include <vector>

namespace shoal::cli {

// "10.200.3.0/24, tunnel at 7374/udp". `network`: that member of GET /v1/status.
[[nodiscard]] std::string network_line(const api::Network& network);

// From where each shared port of the cluster can be reached on this node, and whether its tunnel
// reaches the other nodes.
[[nodiscard]] std::vector<Check> published_checks(const Status& status);

// A line for each way that does not go through the tunnel, and one for all that do.
[[nodiscard]] std::string lines_of_ways(const Links& links);

[[nodiscard]] std::string missing_tunnel_text(const std::string& from, const std::string& to,
                                              const api::Link& link);

// One for each direction in which containers have no way to another node.
[[nodiscard]] std::vector<Links::Trouble> tunnel_troubles(const Links& links);

}  // namespace shoal::cli
