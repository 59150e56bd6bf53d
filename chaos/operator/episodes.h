// An episode is one event in a resting cluster, the steps that meet it while it is at work, and
// those that end it. Independent steps seldom overlap that closely.
#pragma once

#include "chaos/operator/step_generator.h"

namespace shoal::chaos::ops {

// Returns the steps of two or three episodes. All projects must be deployed before.
[[nodiscard]] std::vector<Step> draw_episodes(const Sequence& sequence, const Features& features,
                                              Dice& dice);

}  // namespace shoal::chaos::ops
