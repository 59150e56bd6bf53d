#include "node/job/time_zone.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <chrono>

namespace shoal::job {
namespace {

constexpr std::size_t kZoneNameMax = 64;

// Every part of an IANA name begins with a capital letter. The other files of the database, such as
// "posixrules" and those in "right/", do not.
bool is_zone_name_part(std::string_view part) {
    const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
    return !part.empty() && is_capital(part.front()) &&
           std::all_of(part.begin(), part.end(), [&](char c) {
               return is_capital(c) || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
                      c == '_' || c == '-' || c == '+';
           });
}

std::string two_digits(std::int64_t number) {
    return {static_cast<char>('0' + number / 10), static_cast<char>('0' + number % 10)};
}

std::string hours_and_minutes(std::int64_t seconds) {
    return two_digits(seconds / 3600) + ":" + two_digits(seconds / 60 % 60);
}

}  // namespace

bool is_valid_table(const ZoneTable& table) {
    UnixSeconds previous = -1;
    for (const ZoneOffset& entry : table) {
        const bool in_order = entry.from > previous && entry.from <= kLatestTime;
        const bool in_range = entry.seconds > -kSecondsPerDay && entry.seconds < kSecondsPerDay;
        if (!in_order || !in_range || entry.seconds % 60 != 0) return false;
        previous = entry.from;
    }
    return table.size() <= kZoneTableMax;
}

Result<void> validate_zone_name(std::string_view name) {
    const auto parts = split(name, '/');
    if (name.size() <= kZoneNameMax && std::all_of(parts.begin(), parts.end(), is_zone_name_part)) {
        return {};
    }
    return fail(Errc::Malformed, "'" + std::string{name.substr(0, kZoneNameMax)} +
                                     "' is not a time zone; expected an IANA name, such as "
                                     "Europe/Berlin or UTC");
}

std::int32_t offset_at(const ZoneTable& table, UnixSeconds time) {
    std::int32_t out = table.empty() ? 0 : table.front().seconds;
    for (const ZoneOffset& entry : table) {
        if (entry.from > time) break;
        out = entry.seconds;
    }
    return out;
}

std::optional<UnixSeconds> first_difference(const ZoneTable& a, const ZoneTable& b,
                                            UnixSeconds begin, UnixSeconds end) {
    if (offset_at(a, begin) != offset_at(b, begin)) return begin;
    UnixSeconds first = end + 1;
    for (const ZoneTable* table : {&a, &b}) {
        for (const ZoneOffset& entry : *table) {
            const bool is_earlier = entry.from > begin && entry.from < first;
            if (is_earlier && offset_at(a, entry.from) != offset_at(b, entry.from)) {
                first = entry.from;
            }
        }
    }
    if (first > end) return std::nullopt;
    return first;
}

std::string format_time(UnixSeconds time, const ZoneTable& table) {
    time = std::clamp<UnixSeconds>(time, 0, kLatestTime);
    const std::int64_t offset = offset_at(table, time);
    const std::chrono::sys_seconds local{std::chrono::seconds{time + offset}};
    const auto midnight = std::chrono::floor<std::chrono::days>(local);
    const std::chrono::year_month_day date{midnight};
    const std::int64_t second = (local - midnight).count();
    std::string out = std::to_string(static_cast<int>(date.year())) + "-" +
                      two_digits(static_cast<unsigned>(date.month())) + "-" +
                      two_digits(static_cast<unsigned>(date.day())) + "T" +
                      hours_and_minutes(second) + ":" + two_digits(second % 60);
    if (offset == 0) return out + "Z";
    out += offset < 0 ? '-' : '+';
    return out + hours_and_minutes(offset < 0 ? -offset : offset);
}

}  // namespace shoal::job
