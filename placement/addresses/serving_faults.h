// Why a candidate does not serve clients although its agent and its gateway run.
#pragma once

#include "placement/addresses/address_step.h"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace shoal::placement {

inline constexpr std::string_view kHungGateway = "has a gateway that does not respond";

// "has a firewall that blocks the TCP ports 80, 8080"; empty without ports.
[[nodiscard]] std::string firewall_problem(const std::set<std::uint16_t>& closed);

// Whether a fit node serves all ports that this one serves, and at least one more. Only then do
// closed ports make a node unfit, so they never make all nodes unfit.
[[nodiscard]] bool has_better_node(const AddressStep& step);

}  // namespace shoal::placement
