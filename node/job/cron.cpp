#include "node/job/cron.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace shoal::job {
namespace {

// What a clock in the zone shows, as seconds since it showed 1970-01-01 00:00.
using LocalSeconds = std::int64_t;

constexpr std::uint64_t kEveryHour = (std::uint64_t{1} << 24U) - 1;

bool has_bit(std::uint64_t mask, std::int64_t bit) {
    return ((mask >> static_cast<unsigned>(bit)) & 1U) != 0;
}

std::int64_t round_down(std::int64_t value, std::int64_t unit) {
    return value - (value % unit + unit) % unit;
}

bool matches_day(const Cron& cron, LocalSeconds midnight) {
    const std::chrono::sys_days day{std::chrono::days{midnight / kSecondsPerDay}};
    const std::chrono::year_month_day date{day};
    if (!has_bit(cron.months, static_cast<unsigned>(date.month()))) return false;
    const bool by_date = has_bit(cron.days, static_cast<unsigned>(date.day()));
    const bool by_weekday = has_bit(cron.weekdays, std::chrono::weekday{day}.c_encoding());
    return cron.either_day ? by_date || by_weekday : by_date && by_weekday;
}

// The largest unit around this minute in which nothing matches; 0 if the minute matches.
std::int64_t mismatched_unit(const Cron& cron, LocalSeconds minute) {
    const LocalSeconds midnight = round_down(minute, kSecondsPerDay);
    if (!matches_day(cron, midnight)) return kSecondsPerDay;
    if (!has_bit(cron.hours, (minute - midnight) / 3600)) return 3600;
    return has_bit(cron.minutes, (minute - midnight) / 60 % 60) ? 0 : 60;
}

// The longest search takes eight years of days, from one 29 February to the next.
LocalSeconds match_at_or_after(const Cron& cron, LocalSeconds local) {
    LocalSeconds minute = round_down(local + 59, 60);
    while (const std::int64_t unit = mismatched_unit(cron, minute)) {
        minute = round_down(minute, unit) + unit;
    }
    return minute;
}

LocalSeconds match_at_or_before(const Cron& cron, LocalSeconds local) {
    LocalSeconds minute = round_down(local, 60);
    while (const std::int64_t unit = mismatched_unit(cron, minute)) {
        minute = round_down(minute, unit) - 60;
    }
    return minute;
}

// The latest local time that the zone's clocks have shown up to `time`.
LocalSeconds latest_shown(const ZoneTable& zone, UnixSeconds time) {
    LocalSeconds out = time + offset_at(zone, time);
    for (std::size_t i = 1; i < zone.size() && zone[i].from <= time; ++i) {
        out = std::max(out, zone[i].from - 1 + zone[i - 1].seconds);
    }
    return out;
}

// The first moment at which the zone's clocks show this local time or a later one.
UnixSeconds first_shown(const ZoneTable& zone, LocalSeconds local) {
    UnixSeconds out = local - (zone.empty() ? 0 : zone.front().seconds);
    for (std::size_t i = 1; i < zone.size() && zone[i].from <= out; ++i) {
        out = std::max(zone[i].from, local - zone[i].seconds);
    }
    return out;
}

bool follows_real_time(const Cron& cron) {
    return cron.hours == kEveryHour || SHOAL_MUTANT(RepeatTheHour);
}

// The first moment from `time` on at which the zone's clocks show a matching time.
UnixSeconds real_tick_from(const Cron& cron, const ZoneTable& zone, UnixSeconds time) {
    const auto search = [&](UnixSeconds start, std::int32_t offset) {
        return match_at_or_after(cron, start + offset) - offset;
    };
    UnixSeconds out = search(time, offset_at(zone, time));
    for (const ZoneOffset& change : zone) {
        if (change.from > time && change.from <= out) out = search(change.from, change.seconds);
    }
    return out;
}

// The last such moment up to `time`.
UnixSeconds real_tick_until(const Cron& cron, const ZoneTable& zone, UnixSeconds time) {
    const auto search = [&](UnixSeconds start) {
        const std::int32_t offset = offset_at(zone, start);
        return match_at_or_before(cron, start + offset) - offset;
    };
    UnixSeconds out = search(time);
    std::for_each(zone.rbegin(), zone.rend(), [&](const auto& change) {
        if (change.from <= time && change.from > out) out = search(change.from - 1);
    });
    return out;
}

}  // namespace

UnixSeconds tick_after(const Cron& cron, const ZoneTable& zone, UnixSeconds time) {
    time = std::clamp<UnixSeconds>(time, 0, kLatestTime);
    if (cron.interval != 0) return round_down(time, cron.interval) + cron.interval;
    if (follows_real_time(cron)) return real_tick_from(cron, zone, time + 1);
    return first_shown(zone, match_at_or_after(cron, latest_shown(zone, time) + 1));
}

UnixSeconds tick_at_or_before(const Cron& cron, const ZoneTable& zone, UnixSeconds time) {
    time = std::clamp<UnixSeconds>(time, 0, kLatestTime);
    if (cron.interval != 0) return round_down(time, cron.interval);
    if (follows_real_time(cron)) return real_tick_until(cron, zone, time);
    return first_shown(zone, match_at_or_before(cron, latest_shown(zone, time)));
}

}  // namespace shoal::job
