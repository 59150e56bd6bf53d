// Chooses the subnet of a node's bridge if no option names one.
//
// Any subnet does that the host cannot reach some other way and that no other node has. Nodes start
// looking at different places, so that they rarely choose the same before they know one another.
#pragma once

#include "node/network/rules/ipv4.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::network {

// A destination the host has a route to, and the link that leads there.
struct Taken {
    Subnet subnet{};
    std::string link{};
};

inline constexpr unsigned kBridgePrefix = 24;
inline constexpr unsigned kServicesPrefix = 22;

// A part of private space that overlaps none of `taken`; the search starts where `seed` says and
// sees every candidate. Nothing: all are taken.
[[nodiscard]] std::optional<Subnet> choose_subnet(std::uint64_t seed,
                                                  const std::vector<Taken>& taken,
                                                  unsigned prefix = kBridgePrefix);

// For the addresses of services: outside of what any node chooses for containers, if that is free.
// Hosts with the same routes choose the same, so that their virtual addresses can agree.
[[nodiscard]] std::optional<Subnet> choose_service_subnet(const std::vector<Taken>& taken);

// Returns the pool that nodes choose such subnets from, or the subnet itself if it is in none.
[[nodiscard]] Subnet pool_around(const Subnet& subnet);

// Null: `wanted` is free.
[[nodiscard]] const Taken* overlapping(const Subnet& wanted, const std::vector<Taken>& taken);

// Conflict: overlaps a route, which is named with its link. `kind`: "bridge" or "service".
[[nodiscard]] Result<void> check_free(const Subnet& wanted, const std::vector<Taken>& taken,
                                      const std::string& kind = "bridge");

}  // namespace shoal::network
