// Reads cron expressions.
#include "node/base/ascii.h"
#include "node/job/cron.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::job {
namespace {

constexpr std::size_t kCronTextMax = 256;
constexpr std::int64_t kIntervalMax = 366 * kSecondsPerDay;

struct CronField {
    const char* name = "";
    unsigned min = 0;
    unsigned max = 0;
    std::string_view names{};  // of the values from `min` on, separated by spaces
    const char* expected = "";
    std::uint64_t Cron::*mask = nullptr;
};

constexpr std::array<CronField, 5> kCronFields{{
    {"minute", 0, 59, "", "0 to 59", &Cron::minutes},
    {"hour", 0, 23, "", "0 to 23", &Cron::hours},
    {"day of the month", 1, 31, "", "1 to 31", &Cron::days},
    {"month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec", "1 to 12 or jan to dec",
     &Cron::months},
    {"day of the week", 0, 7, "sun mon tue wed thu fri sat", "0 to 7 or sun to sat",
     &Cron::weekdays},
}};

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kCronShortcuts{{
    {"@hourly", "0 * * * *"},
    {"@daily", "0 0 * * *"},
    {"@midnight", "0 0 * * *"},
    {"@weekly", "0 0 * * 0"},
    {"@monthly", "0 0 1 * *"},
    {"@yearly", "0 0 1 1 *"},
    {"@annually", "0 0 1 1 *"},
}};

std::unexpected<Error> invalid_part(std::string_view what, std::string_view text,
                                    std::string_view expected) {
    return fail(Errc::Malformed, std::string{what} + " '" + std::string{text} +
                                     "' is not valid; expected " + std::string{expected});
}

Result<unsigned> parse_cron_value(std::string_view text, const CronField& field) {
    const auto number = parse_number<unsigned>(text);
    if (number && *number >= field.min && *number <= field.max) return *number;
    const auto names = split(field.names, ' ');
    const auto named = std::find(names.begin(), names.end(), text);
    if (text.empty() || named == names.end()) return invalid_part(field.name, text, field.expected);
    return field.min + static_cast<unsigned>(named - names.begin());
}

// "*", "5" or "1-5". Before a step, a single value is the start of a range.
Result<std::pair<unsigned, unsigned>> parse_cron_range(std::string_view text, bool has_step,
                                                       const CronField& field) {
    const bool is_weekday = field.mask == &Cron::weekdays;
    const unsigned end = is_weekday ? 6 : field.max;
    if (text == "*") return std::pair{field.min, end};
    const auto dash = text.find('-');
    const auto first = parse_cron_value(text.substr(0, dash), field);
    if (!first) return fail(first.error());
    if (dash == std::string_view::npos) {
        const unsigned until = has_step ? std::max(*first, end) : *first;
        return std::pair{*first, until};
    }
    const auto last = parse_cron_value(text.substr(dash + 1), field);
    if (!last) return fail(last.error());
    if (is_weekday && *last == 0 && *first > 0) return std::pair{*first, 7U};  // "sat-sun"
    if (*first > *last) return invalid_part("range", text, "the lower value first");
    return std::pair{*first, *last};
}

Result<std::uint64_t> parse_cron_field(std::string_view text, const CronField& field) {
    std::uint64_t mask = 0;
    for (const auto item : split(text, ',')) {
        const auto slash = item.find('/');
        const bool has_step = slash != std::string_view::npos;
        const auto range = parse_cron_range(item.substr(0, slash), has_step, field);
        if (!range) return fail(range.error());
        const auto step_text = has_step ? item.substr(slash + 1) : std::string_view{"1"};
        const unsigned step = parse_number<unsigned>(step_text).value_or(0);
        if (step == 0 || step > field.max) {
            return invalid_part("step", step_text,
                                std::string{"1 to "}.append(std::to_string(field.max)));
        }
        for (unsigned value = range->first; value <= range->second; value += step) {
            mask |= std::uint64_t{1} << value;
        }
    }
    return mask;
}

bool has_a_date(const Cron& cron) {
    constexpr std::array<unsigned, 12> kLengths{31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    for (std::size_t month = 0; month < kLengths.size(); ++month) {
        const std::uint64_t days = (std::uint64_t{2} << kLengths[month]) - 1;
        if (((cron.months >> (month + 1)) & 1U) != 0 && (cron.days & days) != 0) return true;
    }
    return false;
}

Result<Cron> parse_cron_fields(const std::vector<std::string_view>& words) {
    if (words.size() != kCronFields.size()) {
        return fail(Errc::Malformed,
                    "expected 5 fields (minute, hour, day of the month, month, day of the week), "
                    "got " +
                        std::to_string(words.size()));
    }
    Cron out;
    for (std::size_t i = 0; i < words.size(); ++i) {
        const auto mask = parse_cron_field(words[i], kCronFields[i]);
        if (!mask) return fail(mask.error());
        out.*kCronFields[i].mask = *mask;
    }
    out.weekdays = (out.weekdays | (out.weekdays >> 7U)) & 0x7fU;  // 7 is Sunday too.
    const auto is_restricted = [](std::string_view word) { return word != "*" && word != "*/1"; };
    out.either_day = is_restricted(words[2]) && is_restricted(words[4]);
    if (out.either_day || has_a_date(out)) return out;
    return fail(Errc::Malformed, "it is never due, because none of its months has such a day");
}

// "90s", "1h30m". Returns 0 for any other text.
std::int64_t parse_interval(std::string_view text) {
    constexpr std::string_view kUnits = "smhd";
    constexpr std::array<std::int64_t, 4> kSeconds{1, 60, 3600, kSecondsPerDay};
    std::int64_t out = 0;
    while (!text.empty()) {
        const auto unit = text.find_first_of(kUnits);
        const auto count = parse_number<std::uint32_t>(text.substr(0, unit));
        if (!count || unit == std::string_view::npos) return 0;
        out += std::int64_t{*count} * kSeconds[kUnits.find(text[unit])];
        text.remove_prefix(unit + 1);
    }
    return out;
}

Result<Cron> parse_cron_words(const std::vector<std::string_view>& words) {
    if (words.empty() || !words.front().starts_with('@')) return parse_cron_fields(words);
    if (words.front() == "@every") {
        const std::int64_t interval = words.size() == 2 ? parse_interval(words.back()) : 0;
        if (interval > 0 && interval <= kIntervalMax) return Cron{.interval = interval};
        return fail(Errc::Malformed, "expected one interval from 1s to 366d, as in '@every 1h30m'");
    }
    for (const auto& [name, meaning] : kCronShortcuts) {
        if (words.size() == 1 && words.front() == name) {
            return parse_cron_fields(split(meaning, ' '));
        }
    }
    return fail(Errc::Malformed,
                "the shortcuts are @hourly, @daily, @weekly, @monthly, @yearly and @every "
                "INTERVAL");
}

}  // namespace

Result<Cron> parse_cron(std::string_view text) {
    if (text.size() > kCronTextMax) {
        return fail(Errc::TooLarge, "a cron expression has at most 256 characters");
    }
    std::string normal = lower(text);
    std::replace(normal.begin(), normal.end(), '\t', ' ');
    auto words = split(normal, ' ');
    std::erase(words, std::string_view{});
    auto cron = parse_cron_words(words);
    if (cron) return cron;
    return fail(Errc::Malformed, "'" + std::string{text} + "': " + cron.error().detail +
                                     "; a valid example is '30 2 * * mon-fri'");
}

}  // namespace shoal::job
