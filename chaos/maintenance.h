// A run of its own, in which operators cordon, drain, reboot and rebalance nodes while jobs are
// updated: first without faults, then with them. It checks S75 to S77, L31 and L32, besides the
// safety invariants of every run.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_maintenance(std::uint64_t seed);

}  // namespace shoal::chaos
