// What the container network of a node says of itself: for its facts, and for people who ask.
#pragma once

#include "node/agent/subnets.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host {

// A port that a job publishes on every node, as it is on this one.
struct PortNews {
    job::PlainPort port{};
    std::string job{};
    std::string trouble{};    // why it does not answer here
    bool everywhere = false;  // at all addresses of the host; else at the one that members know
    friend bool operator==(const PortNews&, const PortNews&) = default;
};

struct NetworkNews {
    agent::SubnetClaim claim{};  // without its rank
    agent::ContainerAddresses addresses{};
    std::string tunnel{};  // "kernel", "wireguard-go", "idle" or "off"
    // Of each node that was named as a peer: why the tunnel does not reach it. Empty: it does.
    std::map<NodeId, std::string> detours{};
    std::vector<PortNews> ports{};
    agent::VirtualAddresses virtual_addresses{};
    friend bool operator==(const NetworkNews&, const NetworkNews&) = default;
};

}  // namespace shoal::host
