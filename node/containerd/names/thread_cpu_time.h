// Lets periodic searches limit their share of a core.
#pragma once

#include <chrono>
#include <ctime>

namespace shoal::host::ctrd {

[[nodiscard]] inline std::chrono::nanoseconds thread_cpu_time() {
    timespec now{};
    (void)::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
}

}  // namespace shoal::host::ctrd
