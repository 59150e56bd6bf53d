// The places of one job in the waiting lines of executors (executor/waiting_line.h).
#pragma once

#include "placement/model/types.h"

#include <cstddef>
#include <map>
#include <set>
#include <string>

namespace shoal::placement {

class LinePlaces {
public:
    void heard(const NodeId& node, const Bid& bid);
    void heard(Instant now, const NodeId& node, const NoBid& no);

    void invited(const NodeId& node) { places_[node].is_invited = true; }

    // The node is absent, and may have lost its line.
    void forget(const NodeId& node) { places_.erase(node); }

    // Call for each request. Returns whether the node is to keep room: at most two nodes do so for
    // each missing replica.
    [[nodiscard]] bool ask(const NodeId& node, std::size_t missing);

    void leave(const std::string& job, const NodeId& node, Effects& out);
    void leave_all(const std::string& job, Effects& out);

    // The nodes that have room for the job, and have not been asked since they said so.
    [[nodiscard]] std::set<NodeId> inviting() const;

    // When a node first promised that room will become free; kNever if none does now.
    [[nodiscard]] Instant queued_since() const;
    // Until then, an update waits for that room, and does not stop first.
    [[nodiscard]] Instant awaits_room_until(Duration patience) const;

private:
    struct Place {
        bool will_have_room = false;
        bool keeps_room = false;
        bool is_invited = false;
    };

    std::map<NodeId, Place> places_;
    Instant since_ = kNever;
};

}  // namespace shoal::placement
