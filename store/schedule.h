// When a node compares its store with another one, and with which.
#pragma once

#include "node/base/random.h"
#include "store/overlay.h"

#include <map>
#include <vector>

namespace shoal::store {

class Schedule {
public:
    Schedule(NodeId self, Duration interval) : interval_(interval), last_in_turn_(self) {}

    // Starts the regular rounds, unless they run. They end when no other member is present.
    void start_rounds(Instant now, Random& random);

    // Adds an exchange before the next round, unless several are waiting.
    void add_soon(Instant now, const NodeId& peer, Random& random);

    void cancel(const NodeId& peer) { soon_.erase(peer); }

    // Returns the peers whose exchange is to begin now.
    [[nodiscard]] std::vector<NodeId> take_due(Instant now, const Overlay& overlay, Random& random);

    [[nodiscard]] Instant wakeup() const;

private:
    [[nodiscard]] NodeId choose_peer(const Overlay& overlay, Random& random);

    Duration interval_;
    Instant round_at_ = kNever;
    std::map<NodeId, Instant> soon_;
    std::uint64_t rounds_in_tree_ = 0;
    NodeId last_in_turn_;
};

}  // namespace shoal::store
