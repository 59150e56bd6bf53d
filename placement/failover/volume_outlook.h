// The part of a forecast that concerns the lost node's volumes: whether a standby takes over, when,
// and what is missing if none does.
#pragma once

#include "placement/failover/forecast.h"
#include "placement/rules/occupancy.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::placement {

struct LossScene {
    const View& before;
    const View& after;  // of a survivor, once it has reached its verdict
    const NodeLoss& loss;
    const std::vector<NodeId>& survivors;
    const Occupancy& occupancy;  // It includes the replacements so far.
};

// Adds nothing if the job has a weakness with the same fix.
void add_weakness(JobForecast& job, Weakness weakness);

// Returns when the slot's volumes let it start, and sets `only` if they decide on its node.
[[nodiscard]] Instant await_volumes(const LossScene& scene, const job::Spec& spec,
                                    std::uint32_t index, std::optional<NodeId>& only,
                                    JobForecast& job);

}  // namespace shoal::placement
