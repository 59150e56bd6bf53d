// The virtual addresses of services: those that one node has, and those that all nodes publish.
// A network counts as a project here, with "~" before its name.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace shoal::agent {

struct VirtualAddress {
    std::uint32_t address = 0;
    // It is 0 while the service exists. A service that was removed later has a higher number.
    std::uint64_t retired = 0;
    friend bool operator==(const VirtualAddress&, const VirtualAddress&) = default;
};

using ProjectAddresses = std::map<std::string, VirtualAddress>;    // by service
using VirtualAddresses = std::map<std::string, ProjectAddresses>;  // by project

// For each service of a project, the number of nodes that publish each address.
using AddressVotes = std::map<std::string, std::map<std::uint32_t, std::uint32_t>>;

struct PublishedAddresses {
    std::map<std::string, std::shared_ptr<const AddressVotes>> projects{};
    friend bool operator==(const PublishedAddresses&, const PublishedAddresses&) = default;
};

}  // namespace shoal::agent
