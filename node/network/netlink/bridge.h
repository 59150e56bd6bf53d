// The bridge of a node: made, and made good again. It has no ports. It holds the address that is
// every container's gateway, and the routes that keep both subnets from other programs.
#pragma once

#include "node/network/netlink/links.h"

#include <string>
#include <vector>

namespace shoal::network {

struct BridgePlan {
    std::string name{};
    Subnet subnet{};
    Subnet services{};  // where the addresses of services are taken from
    unsigned mtu = 1500;
};

// Makes the bridge what the plan says, whatever is there: exists, up, its one address, its
// switches. Returns what was not so, in words. Conflict: a link of that name is no bridge.
[[nodiscard]] Result<std::vector<std::string>> ensure_bridge(Netlink& kernel,
                                                             const BridgePlan& plan);

// Sets the switches that every link of ours has, and returns what they were.
[[nodiscard]] Result<std::vector<std::string>> ensure_switches(const std::string& link);

// The MTU of the link that the default route uses; 1500 if there is none.
[[nodiscard]] Result<unsigned> uplink_mtu(Netlink& kernel);

}  // namespace shoal::network
