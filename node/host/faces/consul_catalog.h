// Services, nodes and checks of the cluster in the shapes that clients of Consul read.
#pragma once

#include "node/agent/agent.h"
#include "node/host/faces/known_services.h"

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host::consul {

// One instance of one service, with what Consul says of it in various places.
struct Entry {
    nlohmann::json node{};     // ID, Node, Address, ..
    nlohmann::json service{};  // ID, Service, Tags, Address, Port, ..
    nlohmann::json checks{};   // an array, that of the node first
    std::string status{};      // the worst of them: "passing", "warning" or "critical"
};

[[nodiscard]] nlohmann::json self_of(const agent::Agent& agent);
[[nodiscard]] nlohmann::json nodes_of(const agent::Agent& agent);
// Those that are lost or have left, too.
[[nodiscard]] nlohmann::json members_of(const agent::Agent& agent);

// Of all services, by name and then always in the same order; or of those with that name alone.
[[nodiscard]] std::vector<Entry> entries_of(const Services& services, const std::string& name = "");

// The names of all with the tags that any instance has.
[[nodiscard]] nlohmann::json names_of(const Services& services);

// As /v1/catalog/service has it: all in one object.
[[nodiscard]] nlohmann::json flat(const Entry& entry);

}  // namespace shoal::host::consul
