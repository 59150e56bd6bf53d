#include "cli/text/duration.h"

#include "node/api/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <ctime>

namespace shoal::cli {
namespace {

struct Unit {
    std::string_view name{};
    std::int64_t ms = 0;
};

constexpr std::array kUnits = {
    Unit{"ms", 1}, Unit{"s", 1000}, Unit{"m", 60'000}, Unit{"h", 3'600'000}, Unit{"d", 86'400'000},
};

// "2026-01-31" and "2026-01-31T10:00:00" are in this machine's time zone, as with Docker.
std::optional<WallTime> parse_local_time(const std::string& text) {
    const bool has_clock = text.find('T') != std::string::npos;
    const auto as_utc = api::parse_time(text + (has_clock ? "Z" : "T00:00:00Z"));
    if (!as_utc) return std::nullopt;
    const std::time_t seconds = as_utc->ms / 1000;
    std::tm fields{};
    ::gmtime_r(&seconds, &fields);
    fields.tm_isdst = -1;
    return WallTime{as_utc->ms + (std::mktime(&fields) - seconds) * 1000};
}

}  // namespace

std::optional<std::int64_t> parse_moment(const std::string& text, WallTime now) {
    if (const auto ago = api::parse_duration(text)) {
        return std::max<std::int64_t>(0, now.ms - ago->count());
    }
    // A smaller number is more likely a duration without its unit than a Unix time.
    constexpr std::uint32_t kUnixTimeMin = 1'000'000'000;
    const auto seconds = parse_number<std::uint32_t>(text).value_or(0);
    if (seconds >= kUnixTimeMin) return std::int64_t{seconds} * 1000;
    auto time = api::parse_time(text);
    if (!time) time = parse_local_time(text);
    if (time && time->ms >= 0) return time->ms;
    return std::nullopt;
}

Result<std::chrono::milliseconds> parse_duration(std::string_view text) {
    const auto duration = api::parse_duration(text);
    if (duration && duration->count() > 0) return *duration;
    if (duration) return fail(Errc::Malformed, fmt::format("'{}' is less than 1ms", text));
    return fail(Errc::Malformed,
                fmt::format("'{}' is not a duration; write 500ms, 3s, 2m or 1h30m", text));
}

std::string short_age(std::chrono::milliseconds age) {
    const auto ms = age.count();
    if (ms < 0) return "0s";  // Somebody's clock runs ahead of ours.
    auto unit = kUnits.begin();
    for (const auto& candidate : kUnits) {
        if (ms >= candidate.ms) unit = &candidate;
    }
    return fmt::format("{}{}", ms / unit->ms, unit->name);
}

std::string time_span(std::chrono::milliseconds span) {
    const auto ms = span.count();
    for (auto i = kUnits.size() - 1; i > 1; --i) {
        if (ms < kUnits.at(i).ms) continue;
        const std::chrono::milliseconds rest{ms % kUnits.at(i).ms};
        return short_age(span) + (rest.count() >= kUnits.at(i - 1).ms ? short_age(rest) : "");
    }
    return short_age(span);
}

}  // namespace shoal::cli
