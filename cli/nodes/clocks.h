// Compares the clocks of the nodes for `shoal status`. The command asks each node for its time, so
// the nodes exchange nothing for this while nobody asks.
#pragma once

#include "cli/frame/context.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace shoal::cli {

struct ClockSample {
    std::string node{};
    std::int64_t offset_ms = 0;  // from a reference that all samples share
    std::int64_t error_ms = 0;   // half of the round-trip time
};

// One warning for each clock that is certainly more than 2 seconds from the median clock.
[[nodiscard]] std::vector<std::string> clock_warnings(std::vector<ClockSample> samples);

struct ClockCheck {
    std::vector<std::string> warnings{};
    std::size_t skipped = 0;  // the nodes that were not asked because the time limit was reached
};

// A node that does not report its time is left out.
[[nodiscard]] ClockCheck check_clocks(Context& context);

}  // namespace shoal::cli
