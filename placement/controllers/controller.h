// A controller is a pure machine beside the coordinator. It reads the view and the time, and
// returns effects such as WriteJob and the time of its next wakeup. Every node runs every
// controller, and a Rank (rank.h) tells which node acts for a job.
//
// To add a controller, give it a file in this folder and a line in the constructor of
// Placement.
#pragma once

#include "node/base/time.h"
#include "placement/model/types.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

// What has changed in the view since the previous step, so that no controller has to scan all jobs.
struct ViewChanges {
    std::set<std::string> jobs{};  // the job itself or one of its claims
    bool nodes = false;            // the status or the facts of any node
    std::set<VolumeId> volumes{};  // the records of this node's own volumes
    bool webhooks = false;
    std::vector<AlertSent> sent_alerts{};
    OutdatedImages outdated_images{};
};

class Controller {
public:
    Controller() = default;
    Controller(const Controller&) = delete;
    Controller(Controller&&) = delete;
    Controller& operator=(const Controller&) = delete;
    Controller& operator=(Controller&&) = delete;
    virtual ~Controller() = default;

    // Called after every input once the node is settled. The first call reports all changes since
    // the start. `wall` is the time of the last Tick, which is at most half a second old.
    virtual void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) = 0;

    // When the controller needs a step even if nothing changes; kNever if it needs none.
    [[nodiscard]] virtual Instant wakeup() const = 0;
};

}  // namespace shoal::placement
