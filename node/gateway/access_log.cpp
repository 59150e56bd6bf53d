#include "node/gateway/access_log.h"

#include "node/base/ascii.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

constexpr std::size_t kLogFields = 9;

// The backend of N.HOST has a suffix, and a request without a route has the frontend's name.
std::string_view route_of_backend(std::string_view backend) {
    constexpr std::size_t kIdSize = 17;
    return backend.size() < kIdSize ? std::string_view{} : backend.substr(0, kIdSize);
}

std::string logged_client(std::string_view field) {
    const auto addresses = split(field, '/');
    return std::string{addresses.back() == "-" ? addresses.front() : addresses.back()};
}

std::string from_hex(std::string_view digits) {
    std::string out;
    for (; digits.size() >= 2; digits.remove_prefix(2)) {
        out += static_cast<char>(parse_number<std::uint8_t>(digits.substr(0, 2), 16).value_or('?'));
    }
    return out;
}

}  // namespace

void AccessLog::add(std::string_view line, WallTime now) {
    line = trim(line, "\n");
    const auto fields = split(line, ' ');
    const auto status =
        fields.size() == kLogFields ? parse_number<std::int16_t>(fields[1]) : std::nullopt;
    if (!status || *status > 999) return;
    if (lines_.size() == kLinesKept) lines_.pop_front();
    lines_.push_back({now, std::string{line}});
    ++last_number_;
    const auto known = statistics_.find(route_of_backend(fields[0]));
    if (known == statistics_.end()) return;
    RouteStatistics& statistics = known->second;
    const std::uint64_t ms = parse_number<std::uint32_t>(fields[2]).value_or(0);
    // The status is -1 if the client has left before the response.
    ++statistics.by_status[static_cast<std::uint32_t>(std::max<int>(*status, 0))];
    ++statistics.count;
    statistics.total_ms += ms;
    for (std::size_t i = 0; i < kDurationBoundsMs.size(); ++i) {
        if (ms <= kDurationBoundsMs.at(i)) ++statistics.within.at(i);
    }
}

void AccessLog::set_routes(const std::set<std::string>& ids) {
    std::erase_if(statistics_, [&](const auto& item) {
        return !item.first.empty() && !ids.contains(item.first);
    });
    for (const auto& id : ids) {
        statistics_.try_emplace(id);
    }
}

std::vector<LoggedRequest> AccessLog::after(std::uint64_t number) const {
    std::vector<LoggedRequest> out;
    std::uint64_t current = last_number_ - lines_.size();
    for (const Line& line : lines_) {
        if (++current <= number) continue;
        const auto fields = split(line.text, ' ');
        out.push_back({.number = current,
                       .time = line.time,
                       .route = std::string{route_of_backend(fields[0])},
                       .status = parse_number<std::uint32_t>(fields[1]).value_or(0),
                       .duration_ms = parse_number(fields[2]).value_or(0),
                       .bytes = parse_number(fields[3]).value_or(0),
                       .server = std::string{fields[4]},
                       .client = logged_client(fields[5]),
                       .method = from_hex(fields[6]),
                       .host = from_hex(fields[7]),
                       .path = from_hex(fields[8])});
    }
    return out;
}

}  // namespace shoal::gateway
