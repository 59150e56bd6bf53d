// The text of the table that follows the cluster: where services and shared ports lead, and which
// container reaches which. Pure, and one transaction as all texts here.
//
// A table of its own, so that it can be replaced as a whole (see also table_patch.h), and stays
// as it is while the agent restarts. Connections do not notice: the kernel asks once for each.
#pragma once

#include "node/network/rules/isolation.h"
#include "node/network/rules/names.h"
#include "node/network/rules/services.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::network {

struct Routing {
    Subnet subnet{};
    Subnet services{};
    std::vector<Translation> translations{};
    std::vector<std::set<Ipv4>> projects{};  // containers that reach one another, by number
    std::set<Ipv4> internal{};               // containers that reach nothing else
    Isolation isolation{};
    std::set<Ipv4> gateways{};  // of other nodes
    std::vector<Subnet> dead{};
    std::vector<Subnet> tunnelled{};
    Ipv4 self{};  // where members know this node
    unsigned self_prefix = 32;
    std::set<Ipv4> floating{};
    // These entrances are at all addresses. The others are at loopback, at the floating addresses,
    // and at those in the subnet of `self`.
    std::set<Port> everywhere{};
    // Discovery lists the fallback ports of other nodes. These lead into the tunnel instead.
    std::map<Answerer, Target> tunnelled_ports{};
    // The containers that may reach a cloud's metadata service; nothing: all may.
    std::optional<std::set<Ipv4>> metadata_readers{};
};

// In place of whatever was there. What is sent to an address of `services` and not translated is
// refused at once.
[[nodiscard]] std::string services_text(const Names& names, const Routing& routing);

}  // namespace shoal::network
