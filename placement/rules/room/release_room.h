// What a lack of room would do to the services of a release that is not written yet.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {

enum class RoomTrouble : std::uint8_t {
    StopsFirst,   // No node has room for a new replica beside the old one.
    UpdateWaits,  // for batch tasks, and stops first after CoordinatorConfig::room_wait
    Waits,        // A replica waits for batch tasks, however long they take.
    Preempts,
};

// For each service and its trouble, the jobs that it waits for or preempts.
using RoomTroubles = std::map<std::pair<std::string, RoomTrouble>, std::set<std::string>>;

// `jobs` are as a client submits them. A replica that fits nowhere is not reported.
[[nodiscard]] RoomTroubles forecast_release(const View& view, Instant now,
                                            const std::vector<job::Spec>& jobs,
                                            const std::vector<std::string>& removals);

}  // namespace shoal::placement
