// Which containers may use which fallback port. Pure.
//
// Another node sees a container under the address of its host, so the caller's node decides.
#pragma once

#include "node/network/rules/flows.h"

#include <set>
#include <vector>

namespace shoal::network {

// Ports of hosts. One without an address is at every address of this host.
using HostPortSet = std::set<Answerer>;

// The containers of one project or network, and their fallback ports.
struct Siblings {
    std::set<Ipv4> containers{};
    HostPortSet ports{};
};

struct Isolation {
    HostPortSet fallback{};  // of all replicas in the cluster
    HostPortSet unlisted{};  // of this host; other nodes do not know them, so cannot guard them
    std::vector<Siblings> siblings{};
    std::set<Ipv4> allowed{};  // containers on any node that reach all others
    std::set<Ipv4> members{};
    Ipv4 advertised{};  // the only address at which members use this host's ports; any: all
    std::set<Ipv4> tunnel_only{};  // members that neither use nor offer fallback ports
};

// Returns the port of a host to which a container of `subnet` has sent the flow.
[[nodiscard]] Answerer host_port_of(const Flow& flow, const Subnet& subnet, const Subnet& services);

// Whether it is the fallback port of a replica that shares no project or network with the caller.
[[nodiscard]] bool is_foreign_port(const Isolation& isolation, Ipv4 caller, const Answerer& port);

[[nodiscard]] bool are_siblings(const Isolation& isolation, Ipv4 one, Ipv4 other);

// Returns the containers that have lost some of their access to other projects.
[[nodiscard]] std::set<Ipv4> newly_restricted(const Isolation& before, const Isolation& after);

}  // namespace shoal::network
