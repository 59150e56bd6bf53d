// Reports outdated images: on request, and to the webhooks that list `image.outdated`.
#pragma once

#include "node/api/endpoints/images.h"
#include "node/host/router/typed_call.h"

#include <cstddef>
#include <vector>

namespace shoal::host {

class OutdatedReports {
public:
    void list(const CallOf<api::kListOutdatedImages>& call);

    // Starts a check if one is due, and this node is the one that checks for the cluster.
    void check_for_alerts(Member& member);

private:
    std::size_t open_requests_ = 0;
    bool is_checking_ = false;
    Instant next_check_{};
    std::vector<placement::Webhook> subscribers_;  // at the last check
};

}  // namespace shoal::host
