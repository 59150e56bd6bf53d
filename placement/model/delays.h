// How long a lost node's slots wait before they are placed anew: the one table.
#pragma once

#include "node/base/standing.h"
#include "node/base/time.h"

#include <cstddef>

namespace shoal::placement {

struct Delays {
    Duration announced_restart = std::chrono::seconds{60};
    Duration agent_down = std::chrono::milliseconds{1500};  // a supervised agent is back sooner
    // The same for a job that must not run twice: its containers run on without their agent.
    Duration agent_down_once = std::chrono::hours{1};
    Duration dead = std::chrono::seconds{1};
    // This node alone cannot reach it, and no witnesses confirm that it is gone: more likely a bad
    // link than a lost host.
    Duration unreachable = std::chrono::seconds{30};
    // The same in a small cluster: there are too few witnesses to ask, and each node is a large
    // part of the capacity.
    Duration unreachable_among_few = std::chrono::seconds{10};
    std::size_t few = 4;
    Duration left{};
    // These jobs wait longer, so that services get the room of the remaining nodes first.
    Duration temporary_lag = std::chrono::seconds{2};
    Duration batch_lag = std::chrono::seconds{4};
};

// Duration::max() for a node that is present. `members`: those that have not left, we included.
[[nodiscard]] constexpr Duration delay_of(const Delays& delays, Standing standing, bool announced,
                                          std::size_t members) {
    switch (standing) {
        case Standing::Alive:
        case Standing::Suspect:
            return Duration::max();
        case Standing::AgentDown:
            return announced ? delays.announced_restart : delays.agent_down;
        case Standing::Unreachable:
            if (announced) return delays.announced_restart;
            return members <= delays.few ? delays.unreachable_among_few : delays.unreachable;
        case Standing::Dead:
            return delays.dead;
        case Standing::Left:
            return delays.left;
    }
    return Duration::max();
}

}  // namespace shoal::placement
