// This part of the generator draws the steps for given nodes and projects.
#pragma once

#include "chaos/operator/dice.h"
#include "chaos/operator/sequence.h"

#include <vector>

namespace shoal::chaos::ops {

inline constexpr std::uint32_t kRestSeconds = 70;  // The oracles then take the cluster for resting.

struct Features {
    bool standbys = false;
    bool priorities = false;
    bool backlog = false;
    bool hooks = false;
    bool bad_releases = false;
    bool partitions = false;
    bool older_node = false;
    bool slow_starts = false;
    bool episodes = false;  // The steps are those of episodes.h, instead of independent ones.
};

[[nodiscard]] std::vector<Step> draw_steps(const Sequence& sequence, const Features& features,
                                           Dice& dice);

}  // namespace shoal::chaos::ops
