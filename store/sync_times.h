// When each peer last held the same state as this node. The times survive a restart, with a
// precision of an hour, so that an absent peer holds back only the deletions that it has missed.
#pragma once

#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/time.h"

#include <map>
#include <optional>

namespace shoal::store {

class SyncTimes {
public:
    explicit SyncTimes(const Snapshot& rows);

    // No time is saved until the wall clock is known.
    void set_wall(WallTime wall) { wall_ = wall; }

    // Returns the rows to write.
    [[nodiscard]] Batch record(const NodeId& peer, Instant now);

    // Returns 0 if the time is unknown. It is also kept for a peer that was forgotten.
    [[nodiscard]] WallTime saved(const NodeId& peer) const;

    // Returns `most` if the time is unknown or longer ago.
    [[nodiscard]] Duration lag(const NodeId& peer, Instant now, WallTime wall, Duration most) const;

private:
    struct Times {
        std::optional<Instant> in_this_run{};
        WallTime saved{};
    };

    std::map<NodeId, Times> peers_;
    WallTime wall_{};
};

}  // namespace shoal::store
