// Which logs go: of containers that are gone, by age, when their run has left its job's history,
// and the oldest first when the disk gets low.
#pragma once

#include "node/runtime/logs/page.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace shoal::host::logs {

struct Keeping {
    std::int64_t age_max_ms = 7LL * 24 * 3'600'000;
    // What was written a moment ago may be what somebody wants to see right now, and its container
    // may be one that is only just being started.
    std::int64_t fresh_ms = 60'000;
    std::function<bool(const std::string& root)> disk_is_low{};  // asked before each removal
    // No log is removed for its age this soon after the start, when the clock may not be set yet.
    std::int64_t startup_ms = 600'000;
};

// Keeps a step of the wall clock from making logs look older than they are.
class AgeLimit {
public:
    // Returns the age above which a log is removed now. After the clock has stepped forward, the
    // limit includes the step until all logs from before it have really reached the maximum age.
    // `uptime_ms` is the time since the start, by a monotonic clock.
    [[nodiscard]] std::int64_t at(std::int64_t wall_ms, std::int64_t uptime_ms,
                                  const Keeping& keeping);

private:
    std::optional<std::int64_t> offset_ms_{};  // of the wall clock from the uptime
    std::int64_t stepped_ms_ = 0;
    std::int64_t until_ms_ = 0;  // the uptime at which the steps stop counting
};

// Less than a tenth of the disk is free, or less than 10 GiB of a large one.
[[nodiscard]] bool disk_is_low(const std::string& root);

// Never touches a container in `live`. `go_on` false: stops where it is.
void sweep(const std::string& root, const Containers& live, const Keeping& keeping,
           std::int64_t now_ms, const std::function<bool()>& go_on);

}  // namespace shoal::host::logs
