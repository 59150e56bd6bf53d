// Nodes that keep dying and coming back are given nothing new for a while, as BGP does with routes
// that come and go (RFC 2439).
//
// Each return from the dead costs a penalty, which halves every minute. Two thresholds rather than
// one, so that a node does not change sides with every return.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"

#include <cstdint>
#include <map>

namespace shoal::placement {

class Flaps {
public:
    void returned(Instant now, const NodeId& node);

    // True if the node comes and goes so often that it is asked only when no other node can take a
    // replica.
    [[nodiscard]] bool damped(Instant now, const NodeId& node) const;

private:
    struct Record {
        std::uint32_t penalty = 0;  // at that time
        Instant at{};
        bool damped = false;  // stays true until the penalty is low again
    };

    [[nodiscard]] static std::uint32_t penalty(Instant now, const Record& record);

    std::map<NodeId, Record> records_;  // of those whose penalty still counts
};

}  // namespace shoal::placement
