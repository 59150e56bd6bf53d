// The present members that this node has not synchronized with since they came, and since when.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"

#include <map>
#include <optional>
#include <set>
#include <utility>

namespace shoal::placement {

class Unsynced {
public:
    void add(const NodeId& peer, Instant now) {
        erase(peer);
        since_[peer] = now;
        by_time_.emplace(now, peer);
    }

    // Returns false if the member was not listed.
    bool erase(const NodeId& peer) {
        const auto listed = since_.extract(peer);
        return listed && by_time_.erase({listed.mapped(), peer}) != 0;
    }

    [[nodiscard]] std::optional<Instant> since(const NodeId& peer) const {
        const auto found = since_.find(peer);
        return found == since_.end() ? std::nullopt : std::optional{found->second};
    }

    // The member that came last.
    [[nodiscard]] std::optional<NodeId> latest() const {
        return by_time_.empty() ? std::nullopt : std::optional{by_time_.rbegin()->second};
    }

    // When all of them have been present for that long.
    [[nodiscard]] Instant all_present_for(Duration duration) const {
        return by_time_.empty() ? Instant{} : by_time_.rbegin()->first + duration;
    }

private:
    std::map<NodeId, Instant> since_;
    std::set<std::pair<Instant, NodeId>> by_time_;
};

}  // namespace shoal::placement
