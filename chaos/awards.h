// The awards that one agent process has made lately, for S23.
#pragma once

#include "chaos/world.h"

#include <map>

namespace shoal::chaos {

[[nodiscard]] bool is_award(const agent::SlotDecided& decided);

class RecentAwards {
public:
    // Records the awards among the effects of one step. `view` is the coordinator's after the step.
    void note(Instant now, const placement::View& view, const agent::Effects& effects);

    // Whether the node has as many replicas as the job allows, as far as the coordinator can know.
    // A recent award counts although its claim has not arrived.
    [[nodiscard]] bool is_at_limit(Instant now, const placement::View& view, const job::Spec& spec,
                                   const NodeId& node) const;

private:
    struct Award {
        Instant at{};
        NodeId to{};
        placement::Epoch above = 0;  // the highest epoch of the slot that was known then
    };

    std::map<placement::SlotId, Award> awards_;  // the last one of each slot
};

}  // namespace shoal::chaos
