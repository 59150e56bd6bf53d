// Durations as people type and read them: "500ms", "3s", "2m", "1h".
#pragma once

#include "node/base/result.h"
#include "node/base/time.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::cli {

// A duration (node/api/values.h) of at least one millisecond.
[[nodiscard]] Result<std::chrono::milliseconds> parse_duration(std::string_view text);

// Returns milliseconds since 1970 for a time, or for a duration before `now`.
[[nodiscard]] std::optional<std::int64_t> parse_moment(const std::string& text, WallTime now);

// One unit, rounded down, as a column of ages wants it: "350ms", "12s", "3m", "5h", "2d".
[[nodiscard]] std::string short_age(std::chrono::milliseconds age);

// At most two units, rounded down: "45s", "2h", "1h59m".
[[nodiscard]] std::string time_span(std::chrono::milliseconds span);

}  // namespace shoal::cli
