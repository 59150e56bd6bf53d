// A service with a volume stops before its successor starts. The gateway holds the requests that
// arrive in that gap.
#pragma once

#include "node/gateway/render.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace shoal::gateway {

[[nodiscard]] bool has_volume(const placement::View& view, const std::string& job);

// False if the job is stopped, if a replica that it wants has crashed, or if its node has failed.
[[nodiscard]] bool expects_replica(const placement::View& view, const std::string& job);

// A gap begins when a route loses its last replica, and ends when another accepts a connection. One
// that lasts four times as long as a request may wait is an outage, and holds no more requests.
class GapTracker {
public:
    using Accepts = std::function<bool(const std::string& address)>;

    // Returns the gaps. While there is one, call it again soon.
    [[nodiscard]] Gaps update(const Wanted& wanted, WallTime now, const Accepts& accepts);

private:
    struct RouteState {
        std::set<std::string> servers{};  // that served before the gap
        std::optional<WallTime> gap_ends{};
    };

    std::map<std::string, RouteState> routes_;  // by the ID of the entry
};

}  // namespace shoal::gateway
