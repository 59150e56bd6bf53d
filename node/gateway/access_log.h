// The line that HAProxy sends for each request, the last of these lines, and their statistics.
#pragma once

#include "node/base/time.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::gateway {

// The client's text is in hex, and the query is left out because it may contain credentials.
// A request that HAProxy cannot parse has only the address of its connection, before the slash.
inline constexpr const char* kLogFormat =
    "%b %ST %Ta %B %s %ci/%[var(txn.client)] %[capture.req.method,hex] %[var(txn.host),hex] "
    "%[var(txn.path),hex]";

struct LoggedRequest {
    std::uint64_t number = 0;
    WallTime time{};
    std::string route{};  // the ID of the entry; empty if no route has matched
    std::uint32_t status = 0;
    std::uint64_t duration_ms = 0;
    std::uint64_t bytes = 0;
    std::string server{};
    std::string client{};
    std::string method{};
    std::string host{};
    std::string path{};
};

inline constexpr std::array<std::uint64_t, 7> kDurationBoundsMs{5,    25,   100,   250,
                                                                1000, 5000, 30'000};

struct RouteStatistics {
    std::map<std::uint32_t, std::uint64_t> by_status{};
    std::array<std::uint64_t, kDurationBoundsMs.size()> within{};  // at most each bound
    std::uint64_t count = 0;
    std::uint64_t total_ms = 0;
};

class AccessLog {
public:
    static constexpr std::size_t kLinesKept = 2000;

    // Numbers continue above those of an earlier process, so that a reader's cursor stays valid.
    explicit AccessLog(WallTime start)
        : last_number_(static_cast<std::uint64_t>(start.ms) * 1000) {}

    // A line that is not in kLogFormat, such as a notice of HAProxy, is ignored.
    void add(std::string_view line, WallTime now);

    // Counts requests for these routes only, and forgets the others.
    void set_routes(const std::set<std::string>& ids);

    [[nodiscard]] std::vector<LoggedRequest> after(std::uint64_t number) const;

    [[nodiscard]] std::uint64_t last_number() const { return last_number_; }

    // By the ID of the entry; the empty ID counts requests without a route.
    [[nodiscard]] const auto& statistics() const { return statistics_; }

private:
    struct Line {
        WallTime time{};
        std::string text{};  // It is decoded only if somebody reads it.
    };

    std::uint64_t last_number_;
    std::deque<Line> lines_;
    std::map<std::string, RouteStatistics, std::less<>> statistics_{{"", {}}};
};

}  // namespace shoal::gateway
