// The names by which a container finds services, replicas and its callers. Pure.
#pragma once

#include "node/catalog/zone.h"
#include "node/network/resolv.h"
#include "node/runtime/service_table.h"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

// Where this node's network has things. Each returns nothing if there is no address.
struct LocalAddresses {
    std::function<std::optional<network::Ipv4>(const std::string& project,
                                               const std::string& service)>
        of_service{};
    std::function<std::optional<network::Ipv4>(const placement::ContainerId&)> of_container{};
    std::vector<network::Subnet> detoured{};  // of other nodes that the tunnel does not reach
};

struct HostNames {
    // For /etc/hosts: the container's links, then what its siblings list in `services`, then its
    // siblings by their own names, then by their aliases, then their slots, and last the other
    // projects. A name stands once, for the first that has it. The names of its own slot, and of a
    // service that has no other, are its own address: programs listen there.
    std::vector<network::HostName> services{};
    // For DNS alone: "tasks.NAME" has the address of each replica that runs, and the name of
    // a service that is headless or has `endpoint_mode: dnsrr` that of each one that takes
    // connections.
    catalog::Zone tasks{};
    // The latter names with their virtual addresses: for /etc/hosts while there is no name server.
    std::vector<network::HostName> round_robin{};
    std::set<std::string> reserved{};  // see dns::Near
};

// The project of the job, if it is not kept apart from that, and then its networks.
[[nodiscard]] std::vector<const NamedProject*> projects_with(const ServiceTable& table,
                                                             const std::string& job);

[[nodiscard]] HostNames host_names(const ServiceTable& table, const placement::ContainerId& asker,
                                   const LocalAddresses& addresses);

// For /etc/hosts of the containers of one job: the addresses that connections to them come from. A
// server that looks up the name of each caller, as MariaDB does, would otherwise wait for a name
// server, and where none answers for ten seconds. `gateway` is the node itself, and whoever is
// translated on it.
[[nodiscard]] std::vector<network::HostName> caller_names(const ServiceTable& table,
                                                          const std::string& job,
                                                          network::Ipv4 gateway);

}  // namespace shoal::host::ctrd
