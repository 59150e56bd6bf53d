// How long a coordinator waits, and for how many.
#pragma once

#include "node/base/time.h"
#include "placement/model/delays.h"

#include <chrono>
#include <cstdint>

namespace shoal::placement {

struct CoordinatorConfig {
    Delays delays{};
    Duration bid_deadline = std::chrono::milliseconds{300};
    Duration rank_answer = std::chrono::seconds{1};  // a higher rank's time to answer
    Duration stand_down = std::chrono::seconds{5};   // after it did
    Duration takeover_wait =
        std::chrono::seconds{5};  // a former coordinator's tickets may be alive
    Duration award_resend = std::chrono::milliseconds{500};
    Duration award_life =
        std::chrono::seconds{5};  // the ticket is dead by then, and so is the award
    Duration claim_wait = std::chrono::seconds{5};  // from Awarded to the claim being visible
    Duration retry_min = std::chrono::milliseconds{50};
    Duration retry_max = std::chrono::seconds{5};
    Duration failed_node_backoff = std::chrono::seconds{30};
    // After so many rounds without room, a new replica no longer looks for room beside the old one:
    // the old one is stopped first. For as many rounds an update waits for slots that have no
    // replica.
    std::uint32_t patience = 3;
    // If a node will have room when other replicas have ended, an update waits that long for it.
    Duration room_wait = std::chrono::minutes{2};
    std::uint32_t candidates_min = 4;
    std::uint32_t candidates_max = 256;
};

}  // namespace shoal::placement
