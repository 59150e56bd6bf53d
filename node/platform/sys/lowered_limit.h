// Lets tests reach the limits of a real agent.
#pragma once

#include "node/base/ascii.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>

namespace shoal::host {

// Divides the limit by SHOAL_TEST_LIMIT_DIVISOR, which must be the same on all nodes.
[[nodiscard]] inline std::size_t lowered_in_tests(std::size_t limit) {
    const char* text = std::getenv("SHOAL_TEST_LIMIT_DIVISOR");  // NOLINT(concurrency-mt-unsafe)
    if (text == nullptr) return limit;
    return limit / std::clamp<std::size_t>(parse_number<std::size_t>(text).value_or(1), 1, limit);
}

}  // namespace shoal::host
