#include "node/api/values.h"

#include "node/api/quantities.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

namespace shoal::api {
namespace {

constexpr std::int64_t kNsPerMs = 1'000'000;
constexpr std::int64_t kNsPerSecond = 1'000 * kNsPerMs;
constexpr std::int64_t kNsPerDay = 86'400 * kNsPerSecond;

constexpr std::array<std::pair<std::string_view, std::int64_t>, 8> kDurationUnits{
    {{"ns", 1},
     {"us", 1'000},
     {"\xC2\xB5s", 1'000},  // with the micro sign, as Go prints it
     {"ms", kNsPerMs},
     {"s", kNsPerSecond},
     {"m", 60 * kNsPerSecond},
     {"h", 3'600 * kNsPerSecond},
     {"d", kNsPerDay}}};

// Removes the first `count` characters from `text`, at most all of them, and returns them.
std::string_view take_front(std::string_view& text, std::size_t count) {
    const auto front = text.substr(0, count);
    text.remove_prefix(front.size());
    return front;
}

std::string_view take_digits(std::string_view& text) {
    return take_front(text, text.find_first_not_of("0123456789"));
}

// Removes ".25" from the front of `text`, and returns its digits.
std::string_view take_decimals(std::string_view& text) {
    if (!text.starts_with('.')) return {};
    text.remove_prefix(1);
    return take_digits(text);
}

// The part of `unit` that the digits after a decimal point stand for, rounded down.
std::int64_t fraction_of(std::int64_t unit, std::string_view decimals) {
    std::int64_t out = 0;
    for (auto left = decimals.size(); left > 0; --left) {
        out = (out + (decimals[left - 1] - '0') * unit) / 10;
    }
    return out;
}

// In `form`, 'd' stands for a digit, and every other character for itself.
bool has_form(std::string_view text, std::string_view form) {
    return std::equal(text.begin(), text.end(), form.begin(), form.end(), [](char c, char wanted) {
        return wanted == 'd' ? c >= '0' && c <= '9' : c == wanted;
    });
}

int field_at(std::string_view text, std::size_t at, std::size_t count = 2) {
    return parse_number<int>(text.substr(at, count)).value_or(0);
}

std::optional<std::chrono::minutes> zone_offset(std::string_view zone) {
    if (zone == "Z") return std::chrono::minutes{0};
    if (!has_form(zone, "+dd:dd") && !has_form(zone, "-dd:dd")) return std::nullopt;
    if (field_at(zone, 1) > 23 || field_at(zone, 4) > 59) return std::nullopt;
    const std::chrono::minutes offset{field_at(zone, 1) * 60 + field_at(zone, 4)};
    return zone.front() == '-' ? -offset : offset;
}

}  // namespace

std::optional<std::chrono::milliseconds> parse_duration(std::string_view text,
                                                        std::chrono::days max) {
    if (text == "0") return std::chrono::milliseconds{0};
    if (text.empty()) return std::nullopt;
    const std::int64_t max_ns = max.count() * kNsPerDay;
    std::int64_t ns = 0;
    while (!text.empty()) {
        const auto digits = take_digits(text);
        const auto decimals = take_decimals(text);
        const auto name = take_front(text, text.find_first_of("0123456789."));
        const auto* unit = std::find_if(kDurationUnits.begin(), kDurationUnits.end(),
                                        [&](const auto& known) { return known.first == name; });
        const auto whole =
            parse_number<std::int64_t>(digits.empty() && !decimals.empty() ? "0" : digits);
        if (!whole || unit == kDurationUnits.end() || *whole > max_ns / unit->second) {
            return std::nullopt;
        }
        ns += *whole * unit->second + fraction_of(unit->second, decimals);
        if (ns > max_ns) return std::nullopt;
    }
    return std::chrono::milliseconds{ns / kNsPerMs};
}

std::optional<WallTime> parse_time(std::string_view text) {
    constexpr std::string_view kForm = "dddd-dd-ddTdd:dd:dd";
    const auto head = take_front(text, kForm.size());
    const auto decimals = take_decimals(text);
    const auto offset = zone_offset(text);
    if (!has_form(head, kForm) || !offset) return std::nullopt;
    const std::chrono::year_month_day date{
        std::chrono::year{field_at(head, 0, 4)},
        std::chrono::month{static_cast<unsigned>(field_at(head, 5))},
        std::chrono::day{static_cast<unsigned>(field_at(head, 8))}};
    if (!date.ok()) return std::nullopt;
    const auto time = std::chrono::sys_days{date} + std::chrono::hours{field_at(head, 11)} +
                      std::chrono::minutes{field_at(head, 14)} - *offset +
                      std::chrono::seconds{field_at(head, 17)} +
                      std::chrono::milliseconds{fraction_of(1'000, decimals)};
    return WallTime{time.time_since_epoch().count()};
}

}  // namespace shoal::api
