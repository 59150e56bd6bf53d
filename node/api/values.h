// The grammar of durations, times and booleans in flags, files and the API. Sizes and CPU amounts
// are in quantities.h.
#pragma once

#include "node/base/ascii.h"
#include "node/base/time.h"

#include <chrono>
#include <optional>
#include <string_view>

namespace shoal::api {

// "0", or decimal numbers with a unit each (ns, us, ms, s, m, h, d): "1.5s", "1h30m". The sum is
// rounded down to milliseconds. It is at most `max`, which must not exceed 100 years.
[[nodiscard]] std::optional<std::chrono::milliseconds> parse_duration(
    std::string_view text, std::chrono::days max = std::chrono::days{365});

// RFC 3339: "2026-01-31T10:00:00Z", "2026-01-31T11:00:00.5+01:00".
[[nodiscard]] std::optional<WallTime> parse_time(std::string_view text);

using shoal::parse_bool;

}  // namespace shoal::api
