// A node whose part is missing from a response for all nodes.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct NodeGap {
    std::string node{};
    std::string code{};  // "absent", "failed", "incomplete" or "unrecorded"
    std::string reason{};
};

SHOAL_SCHEMA("NodeGap", NodeGap, ROW(node), ROW(code), ROW(reason));

}  // namespace shoal::api
