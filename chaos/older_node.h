// A cluster with one node of an older level, which returns or joins after jobs with newer fields
// were written (S46, L14).
//
// The older node runs today's code at a lower level, so it cannot open sealed jobs. Like release
// 0.1.0, it drops the newer fields of a job that it rewrites.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

[[nodiscard]] std::optional<Violation> run_beside_older_node(std::uint64_t seed);

}  // namespace shoal::chaos
