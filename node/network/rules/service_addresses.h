// Which address each service has on this node: chosen once, kept as long as a container of its
// project is here, over restarts of the agent too.
#pragma once

#include "node/agent/address_choice.h"
#include "node/network/rules/services.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::network {

// Also the members of the cluster as last told, so that a restart shuts nobody out meanwhile.
struct ServiceMemory {
    agent::VirtualAddresses addresses{};
    std::vector<Ipv4> members{};  // sorted

    [[nodiscard]] std::optional<Ipv4> find(const std::string& project,
                                           const std::string& service) const;

    friend bool operator==(const ServiceMemory&, const ServiceMemory&) = default;
};

[[nodiscard]] std::string write_memory(const ServiceMemory& memory);
// What cannot be read is forgotten: addresses are chosen anew.
[[nodiscard]] ServiceMemory read_memory(const std::string& text);

[[nodiscard]] agent::AddressRange range_of(const Subnet& subnet);

// Gives those without an address one of `range`, and forgets projects that are here no more.
// Returns the services that had to go without: the range is full.
[[nodiscard]] std::vector<std::string> give_addresses(
    ServiceMemory& memory, const Subnet& range, const std::vector<Project>& projects,
    const agent::PublishedAddresses& published = {});

}  // namespace shoal::network
