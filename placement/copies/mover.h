// The holder's side of one move, from its request until the group is transferred or reopened.
#pragma once

#include "placement/copies/copy_ledger.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {

// The other groups of a project that began to move with a group, and are not sealed yet.
struct Companions {
    std::vector<GroupRecord> groups{};
    bool have_caught_up = true;
};

// These functions edit `group`, and the caller writes it.
class Mover {
public:
    // Identifies the moves that began together, by the history and the first round of one of them.
    using Batch = std::pair<HistoryId, std::uint64_t>;

    void begin(CopyStep& step, GroupRecord& group, const NodeId& target, const Batch& batch,
               MoveReason reason);
    void advance(CopyStep& step, GroupRecord& group, const Companions& companions);

    [[nodiscard]] bool began_with(const Mover& other) const {
        return batch_ && batch_ == other.batch_;
    }

    [[nodiscard]] bool has_caught_up() const { return caught_up_; }

    // Reopens the group, which must not be transferred.
    static void abandon(CopyStep& step, GroupRecord& group, const std::string& reason);
    static void abandon(CopyStep& step, GroupRecord& group, const std::string& reason, Cause cause);

private:
    void prepare(CopyStep& step, GroupRecord& group, const CopyRecord* copy,
                 const Companions& companions);
    void finish(CopyStep& step, GroupRecord& group, const CopyRecord* copy);

    std::optional<Batch> batch_;  // A restarted agent finishes each move by itself.
    bool caught_up_ = false;      // Further rounds would not shorten the last one.
    ConditionTimer waiting_;
    ConditionTimer stalled_;
    ConditionTimer obstructed_;
    ConditionTimer ungranted_;
    // The round that was offered after the replicas had stopped. A restarted agent offers another.
    std::uint64_t last_round_ = 0;
};

}  // namespace shoal::placement
