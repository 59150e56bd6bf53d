// Keeps outdated nodes out of the cluster. Such a node was forgotten, and has missed deletions that
// no member remembers, so it would bring those keys back. The horizon (store/horizon.h) names it.
//
// The refused node only warns, and behaves as in a network partition. If it obeyed, one node that
// has forgotten all others could disable them.
#pragma once

#include "node/agent/types.h"
#include "placement/model/view.h"
#include "store/store_view.h"

#include <map>

namespace shoal::agent {

class Agent;

// When each node is next told that it is refused.
using OutdatedNodes = std::map<NodeId, Instant>;

[[nodiscard]] OutdatedNodes read_outdated(store::StoreView store);

// When each forgotten node last held the same state as this one; 0 if it is already outdated.
[[nodiscard]] std::map<NodeId, WallTime> forgotten_nodes(const store::Store& store,
                                                         const placement::View& view);

// Returns true if no machine may see the input: an outdated node has sent it, or it says that this
// node is one.
[[nodiscard]] bool refuse_outdated(Instant now, const Input& input, const Agent& agent,
                                   OutdatedNodes& outdated, Effects& out);

}  // namespace shoal::agent
