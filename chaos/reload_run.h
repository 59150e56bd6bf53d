// A run in which only the files of a job change, while agents and containers crash in the middle of
// reloads. It checks the invariants S103 to S105 and L42, and all others.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_reloads(std::uint64_t seed);

}  // namespace shoal::chaos
