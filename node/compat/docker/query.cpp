#include "node/compat/docker/query.h"

#include "node/base/ascii.h"
#include "node/platform/sys/clock.h"

#include <utility>

namespace shoal::host::docker {
namespace {

using nlohmann::json;

constexpr std::size_t kFilterValuesMax = 256;

// Returns nothing unless it is ["a"] or {"a": true}.
std::optional<std::vector<std::string>> filter_values(const json& given) {
    if (!given.is_structured() || given.size() > kFilterValuesMax) return std::nullopt;
    std::vector<std::string> out;
    for (const auto& item : given.items()) {
        if (given.is_array() ? !item.value().is_string() : !item.value().is_boolean()) {
            return std::nullopt;
        }
        out.push_back(given.is_array() ? item.value().get<std::string>() : item.key());
    }
    return out;
}

bool is_among(std::string_view word, std::string_view list) {
    const auto words = split(list, ' ');
    return std::ranges::find(words, word) != words.end();
}

Result<void> check_filter_value(const std::string& name, const std::string& value) {
    static const std::map<std::string, std::string> kChoices{
        {"status", "created restarting running removing paused exited dead"},
        {"health", "starting healthy unhealthy none"},
        {"desired-state", "running shutdown accepted ready"}};
    const auto refusal = [&](const std::string& why) {
        return fail(Errc::Malformed, "invalid filter '" + name + "=" + value + "': " + why);
    };
    const auto choices = kChoices.find(name);
    if (choices != kChoices.end() && !is_among(value, choices->second)) {
        return refusal("expected one of: " + choices->second);
    }
    if (name == "name" && value.find_first_of("*+?()[]{}|\\") != std::string::npos) {
        return refusal("of regular expressions, only ^ and $ are supported");
    }
    return {};
}

Result<std::vector<std::string>> read_filter(const std::string& name, const json& given,
                                             std::string_view known) {
    if (!is_among(name, known)) {
        return fail(Errc::Malformed,
                    "invalid filter '" + name + "': expected one of: " + std::string{known});
    }
    auto values = filter_values(given);
    if (!values) {
        return fail(Errc::Malformed,
                    "invalid filter '" + name + "': expected a list of at most 256 strings");
    }
    for (const auto& value : *values) {
        if (const auto good = check_filter_value(name, value); !good) return fail(good.error());
    }
    return std::move(*values);
}

}  // namespace

Result<Filters> Filters::parse(const std::string& text, std::string_view known) {
    Filters out;
    if (text.empty() || known.empty()) return out;
    const auto given = json::parse(text, nullptr, false);
    if (!given.is_object() && !given.is_null()) {
        return fail(Errc::Malformed, R"(invalid filter: expected JSON such as {"label":["a=b"]})");
    }
    for (const auto& item : given.items()) {
        auto values = read_filter(item.key(), item.value(), known);
        if (!values) return fail(values.error());
        if (!values->empty()) out.values_[item.key()] = std::move(*values);
    }
    return out;
}

bool Filters::accept(const std::string& name, std::string_view value) const {
    return accept_if(name, [&](const std::string& wanted) { return value == wanted; });
}

bool Filters::accept_prefix(const std::string& name, std::string_view value) const {
    return accept_if(name, [&](const std::string& wanted) { return value.starts_with(wanted); });
}

bool Filters::accept_object(const std::string& filter, std::string_view name,
                            std::string_view id) const {
    // A name such as "db" is also the beginning of some IDs.
    constexpr std::size_t kShortIdLength = 12;
    return accept_if(filter, [&](std::string_view wanted) {
        return wanted == name || (wanted.size() >= kShortIdLength && id.starts_with(wanted));
    });
}

bool Filters::accept_part(const std::string& name, std::string_view value) const {
    return accept_if(name, [&](std::string_view wanted) {
        const bool at_start = wanted.starts_with('^');
        const bool at_end = wanted.ends_with('$');
        wanted = trim(wanted, "^$");
        if (at_start) return at_end ? value == wanted : value.starts_with(wanted);
        return at_end ? value.ends_with(wanted) : value.find(wanted) != std::string_view::npos;
    });
}

bool Filters::accept_labels(const Labels& labels, const std::string& name) const {
    const auto is_there = [&](const std::string& wanted) {
        const auto equals = wanted.find('=');
        const auto label = labels.find(wanted.substr(0, equals));
        return label != labels.end() &&
               (equals == std::string::npos || label->second == wanted.substr(equals + 1));
    };
    return !has(name) || std::ranges::all_of(values_.at(name), is_there);
}

std::string Query::text(const std::string& parameter) const {
    const auto found = request.query.find(parameter);
    return found == request.query.end() ? std::string{} : found->second;
}

bool Query::flag(const std::string& parameter, bool otherwise) const {
    if (!request.query.contains(parameter)) return otherwise;
    const auto value = lower(text(parameter));
    return !value.empty() && !is_among(value, "0 no false none");
}

Result<std::optional<WallTime>> Query::time(const std::string& parameter) const {
    constexpr std::uint64_t kSecondsMax = 253'402'300'798;  // in the year 9999
    const auto given = text(parameter);
    if (given.empty()) return std::nullopt;
    const auto parts = split(given, '.');
    const auto seconds = parse_number<std::int64_t>(parts.front());
    const auto nanoseconds = parse_number<std::uint32_t>(
        std::string{parts.size() == 2 ? parts.back() : ""}.append(9, '0').substr(0, 9));
    if (parts.size() > 2 || !seconds || !nanoseconds || std::cmp_greater(*seconds, kSecondsMax)) {
        return fail(Errc::Malformed, parameter + ": expected seconds since 1970, as 1767225600.5");
    }
    // Some clients send the zero time of Go, which is before 1970.
    if (*seconds <= 0) return std::nullopt;
    // Clients go on one nanosecond after their last line, and must not get that line again.
    const std::uint32_t rounding = parameter == "since" ? 999'999 : 0;
    return WallTime{*seconds * 1000 + (*nanoseconds + rounding) / 1'000'000};
}

void Query::reply(const json& body) const {
    respond({.body = to_json_text(body)});
}

void Query::refuse(int status, const std::string& message) const {
    respond(error_response(status, message));
}

void Query::refuse_name(const char* kind, std::size_t matches) const {
    if (matches == 0) return refuse(404, std::string{"No such "} + kind + ": " + name);
    refuse(400, "several IDs begin with " + name + "; give more digits");
}

std::string to_json_text(const json& value) {
    return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

http::Response error_response(int status, const std::string& message) {
    return {.status = status, .body = to_json_text({{"message", message}})};
}

std::string docker_time(WallTime time) {
    constexpr std::size_t kSize = std::string_view{"2026-01-31T10:00:00.000Z"}.size();
    auto out = show_time(time);
    return out.size() == kSize ? out.insert(kSize - 1, "000000") : "0001-01-01T00:00:00Z";
}

}  // namespace shoal::host::docker
