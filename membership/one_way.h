// Detects members that reach this node but cannot be reached, such as hosts behind NAT. Their
// messages end every suspicion, and they refute every verdict. So they would stay present, be
// chosen to coordinate jobs that they never receive, and ruin this node's health as silent relays.
#pragma once

#include "membership/roster.h"

#include <cstdint>
#include <map>

namespace shoal::membership {

class OneWayDetector {
public:
    // A challenge is a connection and this many pings. A member may fail five of them.
    static constexpr std::uint32_t kPingsPerChallenge = 4;

    enum class Action : std::uint8_t { None, Challenge, MarkOneWay };

    void probe_failed(const NodeId& node) { members_.try_emplace(node); }

    [[nodiscard]] Action spoke(Instant now, const NodeId& node);

    // The member has answered this node, a relay or a witness. Any sign of life counts again.
    void answered(Entry* entry);

    void forget(const NodeId& node) { members_.erase(node); }

    [[nodiscard]] bool has_failed_challenge(const NodeId& node) const;

private:
    struct Unanswered {
        std::uint32_t rounds = 0;  // in which it has spoken
        Instant next_round{};
    };

    std::map<NodeId, Unanswered> members_;
};

}  // namespace shoal::membership
