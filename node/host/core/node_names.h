// The names and the status of the nodes of the cluster, as this node knows them.
#pragma once

#include "node/base/result.h"
#include "node/base/standing.h"
#include "node/platform/view/cluster_view.h"

#include <string>
#include <vector>

namespace shoal::host {

// The members of the roster, and this node.
[[nodiscard]] std::vector<NodeId> all_nodes(const ClusterView& cluster);

// Unreachable, for a node nobody here knows.
[[nodiscard]] Standing standing_of(const ClusterView& cluster, const NodeId& node);

// What people call a node: its name, told apart by a piece of its id where two share one; the
// short id while its facts have not come.
[[nodiscard]] std::string display_name(const ClusterView& cluster, const NodeId& node);

// True once the node's name is known. Until then it is called by its id.
[[nodiscard]] bool is_named(const ClusterView& cluster, const NodeId& node);

// One sentence for each name that several nodes in sight bear.
[[nodiscard]] std::vector<std::string> name_clashes(const ClusterView& cluster);

// By display name, plain name if only one has it, whole id, or a prefix of at least 4 digits.
// NotFound, or Conflict if several fit; both name what there is.
[[nodiscard]] Result<NodeId> find_node(const ClusterView& cluster, const std::string& name);

}  // namespace shoal::host
