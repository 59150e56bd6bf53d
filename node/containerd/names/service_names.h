// The cluster's services in the words of the network. Pure.
#pragma once

#include "node/network/translator.h"
#include "node/runtime/service_table.h"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

using NameContainer = std::function<std::string(const placement::ContainerId&)>;

// An alias that several services of one project have is a service of its own, with the replicas of
// all. Returns its name. `service` is the name of any of them.
[[nodiscard]] std::string shared_alias_name(const std::string& service, const std::string& alias);

// The services that have each alias, by shared_alias_name().
[[nodiscard]] std::map<std::string, std::set<const NamedService*>> services_by_alias(
    const NamedProject& project);

// The parts of each name that jobs list in `services`, by the name of the network's service for it.
using ServiceParts = std::vector<const ServicePart*>;
[[nodiscard]] std::map<std::string, ServiceParts> parts_by_name(const NamedProject& project);

// Whether the part's replicas get new connections. Unhealthy ones do not if `all` has healthy ones.
[[nodiscard]] bool takes_connections(const ServicePart& part, const ServiceParts& all);

// Replicas on nodes whose address is not IPv4 are reached by the tunnel alone.
[[nodiscard]] std::vector<network::Project> projects_of(const ServiceTable& table,
                                                        const NameContainer& name_of);
[[nodiscard]] std::vector<network::Ipv4> members_of(const ServiceTable& table);
[[nodiscard]] network::Surroundings surroundings_of(const ServiceTable& table,
                                                    const NameContainer& name_of);

[[nodiscard]] network::Port port_of(const job::PlainPort& port);
[[nodiscard]] network::Subnet subnet_of(const agent::SubnetClaim& claim);

}  // namespace shoal::host::ctrd
