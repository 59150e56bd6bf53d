// A run of batches that succeed, fail and time out, while agents or hosts are killed or the network
// is partitioned (S73, S74, L25).
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_batches(std::uint64_t seed);

}  // namespace shoal::chaos
