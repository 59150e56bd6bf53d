// Slows replacements down after many nodes fell silent at once.
//
// If many hosts fall silent within a minute, the likely cause is a switch, a cable or this node,
// not the hosts. Starting all their work a second time would then cost the other nodes more than
// waiting does, and all of it would have to be stopped again. So the lost slots are replaced a few
// a minute, until half of the lost nodes are back or ten minutes have passed since the last loss. A
// host that refuses connections does not count: its agent is certainly down.
//
// The brake knows nodes and numbers, no slots. Every node counts the lost slots in the same order,
// so all coordinators that saw the losses keep the rate together without asking each other. When
// the set of lost nodes changes, so do the places in that order: the turn under way ends, and the
// next one begins once everybody has heard of the change.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"

#include <cstddef>
#include <map>
#include <set>
#include <string>

namespace shoal::placement {

class Brake {
public:
    // The node fell silent. `members`: all that have not left, silent ones and this node included.
    void lost(Instant now, const NodeId& node, std::size_t members);
    // The node was silent already when this agent first heard of it. That is no new loss, but the
    // slots the node had take turns with the others.
    void lost_before(Instant now, const NodeId& node);
    // The node is heard again, or it is known what became of it.
    void found(Instant now, const NodeId& node);

    [[nodiscard]] bool holds(Instant now) const;

    // True if the slots of this node take turns while the brake holds.
    [[nodiscard]] bool is_lost(const NodeId& node) const { return lost_.contains(node); }

    // Whether the slot at this place among all `slots` that were lost may be replaced now.
    [[nodiscard]] bool in_turn(Instant now, std::size_t place, std::size_t slots) const;
    // When the next turn begins, or the brake ends.
    [[nodiscard]] Instant next_turn(Instant now) const;
    // How many of `slots` lost slots are replaced in one turn.
    [[nodiscard]] static std::size_t each_turn(std::size_t slots);

    // "7 of 20 nodes were lost within a minute, so replacements are slowed to 1 of 14 a minute"
    [[nodiscard]] std::string why(std::size_t slots) const;

private:
    [[nodiscard]] std::size_t lost_lately(Instant now) const;
    void end_turn(Instant now);

    std::map<NodeId, Instant> lost_;  // who is silent, and since when
    // The nodes whose loss the brake holds for; empty while it does not hold.
    std::set<NodeId> together_;
    std::size_t members_ = 0;
    Instant last_loss_{};
    Instant turns_from_{};          // when the next turn begins, and others after it
    std::size_t turns_before_ = 0;  // how many had begun by then
};

}  // namespace shoal::placement
