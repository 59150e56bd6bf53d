// A run in which a project gets several releases and is rolled back, under the invariants S93 to
// S95, L38 and all others.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_history(std::uint64_t seed);

}  // namespace shoal::chaos
