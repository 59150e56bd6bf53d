// A run in which jobs, releases and nodes fail while webhooks listen: first without other faults,
// then with a failing receiver, a sender that dies and a network partition (S90 to S92, L36, L37).
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_with_webhooks(std::uint64_t seed);

}  // namespace shoal::chaos
