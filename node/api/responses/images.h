// The responses about images.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

struct PrunedImages {
    std::vector<std::string> removed{};  // the digests that the node has deleted
    std::uint64_t bytes = 0;
    // The removed names. It is missing without the parameter `all`, which older agents ignore.
    std::optional<std::vector<std::string>> names{};
};

// How the image of one container compares with what its tag means now.
struct ImageStatus {
    std::string job{};
    std::string container{};  // empty for the main one
    std::string image{};
    std::string digest{};
    std::string latest{};
    std::string state{};  // current, outdated, pinned, local, unreachable or unknown
    std::string detail{};
    std::string command{};  // updates an outdated job
};

}  // namespace shoal::api
