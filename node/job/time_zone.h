// A time zone as a table of UTC offsets. The table is stored in the job, so that nodes with
// different time zone databases compute the same times.
#pragma once

#include "node/base/fields.h"
#include "node/base/result.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::job {

// Seconds since 1970-01-01T00:00:00Z. Calculations clamp a time to the years 1970 to 8999.
using UnixSeconds = std::int64_t;

inline constexpr UnixSeconds kLatestTime = 221'845'391'999;
inline constexpr std::int64_t kSecondsPerDay = 86'400;
inline constexpr std::string_view kUtc = "UTC";

struct ZoneOffset {
    UnixSeconds from = 0;
    std::int32_t seconds = 0;  // local time minus UTC
    friend bool operator==(const ZoneOffset&, const ZoneOffset&) = default;
};

auto fields(Is<ZoneOffset> auto& v) {
    return std::tie(v.from, v.seconds);
}

// In ascending order. The first offset also applies to all earlier times, and the last one to all
// later times. An empty table means UTC.
using ZoneTable = std::vector<ZoneOffset>;

inline constexpr std::size_t kZoneTableMax = 256;

// The other functions that take a table require that this one accepts it.
[[nodiscard]] bool is_valid_table(const ZoneTable& table);

// Accepts the form of IANA names, such as "Europe/Berlin". This excludes paths and "localtime".
[[nodiscard]] Result<void> validate_zone_name(std::string_view name);

[[nodiscard]] std::int32_t offset_at(const ZoneTable& table, UnixSeconds time);

// Returns the first time from `begin` to `end` at which the tables have different offsets.
[[nodiscard]] std::optional<UnixSeconds> first_difference(const ZoneTable& a, const ZoneTable& b,
                                                          UnixSeconds begin, UnixSeconds end);

// RFC 3339 in the zone: "2027-03-02T02:00:00+08:00", or "2027-03-01T18:00:00Z" without an offset.
[[nodiscard]] std::string format_time(UnixSeconds time, const ZoneTable& table);

}  // namespace shoal::job
