// The epitaph of a node that was given up: what its grave keeps of its log. These are the claims of
// replicas that ran to their end.
//
// The rest goes with the log. Without these claims, a migration that ran on the node would run
// again on the day the node is given up.
#pragma once

#include "node/agent/grave.h"
#include "node/base/bytes.h"
#include "placement/model/view.h"
#include "store/types.h"

#include <string>
#include <vector>

namespace shoal::agent {

// An entry of the shared map.
struct Burial {
    std::string key{};
    Blob epitaph{};
};

// If the claims do not fit into one entry, only the node's process is given up, and its log stays.
[[nodiscard]] Burial burial_of(Grave grave, const placement::View& view);

// Returns claims and nothing else, whatever the bytes contain.
[[nodiscard]] std::vector<store::Fact> read_epitaph(const Blob& body);

}  // namespace shoal::agent
