// The link of a container. It hangs on a route, so every packet passes the rules of the host.
#pragma once

#include "node/network/netlink/bridge.h"

#include <string>
#include <vector>

namespace shoal::network {

struct Wire {
    std::string container{};
    std::string link{};  // name of the host's end
    std::string namespace_path{};
    Ipv4 address{};
    // Packets to these may pass the tunnel. Without its MTU on their routes, the first large
    // datagram in each direction would be lost.
    std::vector<Subnet> tunnelled{};
    unsigned tunnel_mtu = 0;
};

// The container's end is called so inside.
inline constexpr const char* kInside = "eth0";

// Gives the container its link, address and default route. On failure the link may be left;
// removing it is enough.
[[nodiscard]] Result<void> connect(Netlink& kernel, const BridgePlan& plan, const Wire& wire);

// All that connect() does once there is a link; again, if need be.
[[nodiscard]] Result<void> configure(Netlink& kernel, const BridgePlan& plan, const Wire& wire);

// Restores the host's side of these. For each one: what was wrong, if anything, or why it stays so.
// Containers of shoal 0.1.0 are moved from the bridge to routes by it, and keep their connections.
[[nodiscard]] std::vector<Result<std::string>> repair(Netlink& kernel, const BridgePlan& plan,
                                                      const std::vector<Wire>& wires);

}  // namespace shoal::network
