#include "cli/text/duration.h"

#include "node/api/values.h"

#include <fmt/format.h>

#include <array>
#include <cstdint>

namespace shoal::cli {
namespace {

struct Unit {
    std::string_view name{};
    std::int64_t ms = 0;
};

constexpr std::array kUnits = {
    Unit{"ms", 1}, Unit{"s", 1000}, Unit{"m", 60'000}, Unit{"h", 3'600'000}, Unit{"d", 86'400'000},
};

}  // namespace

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
