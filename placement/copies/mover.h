// The holder's side of one move, from its request until the group is transferred or reopened.
#pragma once

#include "placement/copies/copy_ledger.h"

#include <cstdint>
#include <string>

namespace shoal::placement {

// These functions edit `group`, and the caller writes it.
class Mover {
public:
    void begin(CopyStep& step, GroupRecord& group, const NodeId& target);
    void advance(CopyStep& step, GroupRecord& group);
    // Reopens the group, which must not be transferred.
    static void abandon(CopyStep& step, GroupRecord& group, const std::string& reason,
                        Cause cause = Cause::Other);

private:
    void prepare(CopyStep& step, GroupRecord& group, const CopyRecord* copy);
    void finish(CopyStep& step, GroupRecord& group, const CopyRecord* copy);

    ConditionTimer stalled_;
    // The round that was offered after the replicas had stopped. A restarted agent offers another.
    std::uint64_t last_round_ = 0;
};

}  // namespace shoal::placement
