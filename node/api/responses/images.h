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

}  // namespace shoal::api
