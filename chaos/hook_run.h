// A run in which a service with hooks gets several releases, under the invariants S99 to S101, L40
// and all others. Its hook is written late, its verify job fails, and it loses a node while a hook
// does not end.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_hooks(std::uint64_t seed);

}  // namespace shoal::chaos
