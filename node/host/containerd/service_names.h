// The cluster's services in the words of the network, and the names a container finds them by.
// Pure.
#pragma once

#include "node/host/network/resolv.h"
#include "node/host/network/translator.h"
#include "node/host/runtime/service_table.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

using NameContainer = std::function<std::string(const placement::ContainerId&)>;

// Replicas on nodes whose address is not IPv4 are reached by the tunnel alone.
[[nodiscard]] std::vector<network::Project> projects_of(const ServiceTable& table,
                                                        const NameContainer& name_of);
[[nodiscard]] std::vector<network::Ipv4> members_of(const ServiceTable& table);
[[nodiscard]] network::Surroundings surroundings_of(const ServiceTable& table,
                                                    const NameContainer& name_of);

[[nodiscard]] network::Port port_of(const job::PlainPort& port);
[[nodiscard]] network::Subnet subnet_of(const agent::SubnetClaim& claim);

using ServiceAddress = std::function<std::optional<network::Ipv4>(const std::string& project,
                                                                  const std::string& service)>;

// For /etc/hosts of the containers of one job: its links, then its siblings by their own names,
// then by their aliases, then their slots. A name stands once, for the first that has it.
[[nodiscard]] std::vector<network::HostName> host_names(const ServiceTable& table,
                                                        const std::string& job,
                                                        const ServiceAddress& address_of);

// For /etc/hosts of the containers of one job: the addresses that connections to them come from. A
// server that looks up the name of each caller, as MariaDB does, would otherwise wait for a name
// server, and where none answers for ten seconds. `gateway` is the node itself, and whoever is
// translated on it.
[[nodiscard]] std::vector<network::HostName> caller_names(const ServiceTable& table,
                                                          const std::string& job,
                                                          network::Ipv4 gateway);

}  // namespace shoal::host::ctrd
