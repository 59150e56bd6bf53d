// Cron expressions, and the times at which they are due (their ticks).
//
// When the clocks change, a local time that is skipped is due at the moment of the change, and a
// local time that occurs twice is due the first time. An expression that matches every hour follows
// real time instead, so it is due in the repeated hour too.
#pragma once

#include "node/base/result.h"
#include "node/job/time_zone.h"

#include <cstdint>
#include <string_view>

namespace shoal::job {

// In each mask, bit N is set if the value N matches.
struct Cron {
    std::uint64_t minutes = 0;
    std::uint64_t hours = 0;
    std::uint64_t days = 0;      // of the month, from 1
    std::uint64_t months = 0;    // from 1
    std::uint64_t weekdays = 0;  // 0 is Sunday
    bool either_day = false;     // both day fields are restricted, and one match is enough
    std::int64_t interval = 0;   // the seconds of "@every", counted from 1970; 0: the masks apply
    friend bool operator==(const Cron&, const Cron&) = default;
};

// Reads five fields, a shortcut such as "@daily", or "@every 10s". Refuses an expression that is
// never due. An error quotes the text and gives a valid example.
[[nodiscard]] Result<Cron> parse_cron(std::string_view text);

// Both take a result of parse_cron(). Their cost does not depend on how many ticks have passed.
[[nodiscard]] UnixSeconds tick_after(const Cron& cron, const ZoneTable& zone, UnixSeconds time);
[[nodiscard]] UnixSeconds tick_at_or_before(const Cron& cron, const ZoneTable& zone,
                                            UnixSeconds time);

}  // namespace shoal::job
