// A common schedule for periodic work. Waking up costs an idle agent more than most of that work,
// so timers whose periods divide one another expire together.
#pragma once

#include <chrono>

namespace shoal::host {

// Returns the end of the current period, which is at most `period` from now. Periods count from
// the first call in this process, so that several agents on one host do not wake up together.
[[nodiscard]] inline std::chrono::steady_clock::time_point period_end(
    std::chrono::steady_clock::duration period) {
    static const auto kOrigin = std::chrono::steady_clock::now();
    const auto now = std::chrono::steady_clock::now();
    return now + period - (now - kOrigin) % period;
}

}  // namespace shoal::host
