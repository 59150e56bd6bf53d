// Pulls that this node passes on, because it runs no containers or has no containerd now. Another
// node gets the image, with the login of the request, which goes nowhere else. This node reports
// the progress.
#pragma once

#include "node/host/router/call.h"
#include "node/images/records.h"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace shoal::host {

class PassedPulls {
public:
    // False: there is nobody to pass it on to, or no need. `here` is called later if this node has
    // to see to it itself after all.
    bool begin(const Call& call, const std::function<void()>& here);
    // False: the pull was not passed on.
    bool tell(const Call& call);

private:
    struct Pull {
        NodeId at{};
        std::string name{};
        std::optional<images::ImageRecord> before{};  // what the name meant here
        std::chrono::steady_clock::time_point touched{};
    };

    std::map<std::string, Pull> all_;  // by the id the other node gave
};

}  // namespace shoal::host
