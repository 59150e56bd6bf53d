// The headers and the body with which an alert is posted, in each format.
#pragma once

#include "node/base/time.h"
#include "placement/model/webhook.h"

#include <string>
#include <vector>

namespace shoal::host {

struct AlertRequest {
    std::vector<std::string> headers{};  // "Name: value"
    std::string body{};
};

// `cluster` tells the alerts of several clusters apart.
[[nodiscard]] AlertRequest alert_request(const placement::SendAlert& send,
                                         const std::string& cluster, WallTime now);

}  // namespace shoal::host
