// Which of a job's missing replicas may stop replicas of a lower priority.
#pragma once

#include "placement/model/view.h"
#include "placement/rules/rollout.h"

#include <cstdint>
#include <vector>

namespace shoal::placement {

// Sets Need::preempts. `rounds` counts the job's rounds of bids in a row that have found no room.
void allow_preemption(const View& view, const job::Spec& spec, std::uint32_t rounds,
                      bool has_open_awards, std::vector<Need>& missing);

}  // namespace shoal::placement
