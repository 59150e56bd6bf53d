// A library for LD_PRELOAD. Once the file that DAY_LATER_FILE names exists, the monotonic clock of
// the process is 25 hours ahead, or that much for each of its bytes. If DAY_LATER_WALL is set, the
// wall clock is instead, and with DAY_LATER_BOTH both are.
#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
    constexpr time_t kJump = time_t{25} * 3600;
    const auto result = static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
    const bool wall = std::getenv("DAY_LATER_WALL") != nullptr;
    const bool both = std::getenv("DAY_LATER_BOTH") != nullptr;
    const bool is_shifted =
        clock == (wall ? CLOCK_REALTIME : CLOCK_MONOTONIC) || (both && clock == CLOCK_REALTIME);
    if (result != 0 || !is_shifted) return result;
    const int error = errno;
    const char* file = std::getenv("DAY_LATER_FILE");
    struct stat found = {};
    if (file != nullptr && ::stat(file, &found) == 0)
        time->tv_sec += kJump * std::max<time_t>(1, found.st_size);
    errno = error;
    return 0;
}
