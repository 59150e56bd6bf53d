// A run in which jobs expire, or are removed after their end, while clocks step, the network is
// partitioned and an agent restarts (S70 to S72, L30).
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_with_expiring_jobs(std::uint64_t seed);

}  // namespace shoal::chaos
