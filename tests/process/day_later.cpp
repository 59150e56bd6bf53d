// A library for LD_PRELOAD. Once the file that DAY_LATER_FILE names exists, the monotonic clock of
// the process is 25 hours ahead. If DAY_LATER_WALL is set, the wall clock is instead. With
// DAY_LATER_WEEK, the jump is seven times as long.
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <sys/syscall.h>
#include <unistd.h>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
    const time_t jump = time_t{25} * 3600 * (std::getenv("DAY_LATER_WEEK") != nullptr ? 7 : 1);
    const auto result = static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
    const bool wall = std::getenv("DAY_LATER_WALL") != nullptr;
    if (result != 0 || clock != (wall ? CLOCK_REALTIME : CLOCK_MONOTONIC)) return result;
    const int error = errno;
    const char* file = std::getenv("DAY_LATER_FILE");
    if (file != nullptr && ::access(file, F_OK) == 0) time->tv_sec += jump;
    errno = error;
    return 0;
}
