// Finds the members of image groups that the loss of one node would stop together.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

struct SharedNode {
    NodeId node{};
    std::string job{};                // one of the members
    std::vector<std::string> jobs{};  // or the replicas of a StatefulSet
    std::string fix{};
};

// At most one for each group. A node is reported if a member could run on a less crowded one, or
// if it has most of the numbered members that hold data. A cluster of one node reports nothing.
[[nodiscard]] std::vector<SharedNode> shared_nodes(const View& view);

}  // namespace shoal::placement
