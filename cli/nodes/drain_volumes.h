// The moves of `shoal node drain --volumes`.
#pragma once

#include "cli/frame/context.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::cli {

// The projects of which the node would move only some volumes by itself once it is drained, because
// the others have no standby. It is empty if the node is too old to move a project together.
[[nodiscard]] std::set<std::string> partly_protected_projects(const api::Node& node,
                                                              const std::vector<Volume>& volumes);

// Moves the node's volumes, one project at a time; only those of `projects`, unless that is empty.
// A group that cannot move does not hold up the others.
Outcome<void> move_volumes_away(Context& context, const std::string& wanted, const api::Node& node,
                                const std::set<std::string>& projects = {});

// Waits until the replicas are healthy whose volumes have left the node. `before` has the main rows
// of all volumes from before the drain.
Outcome<void> await_moved_volumes(Context& context, const std::string& wanted,
                                  const std::string& node_id, const std::vector<Volume>& before,
                                  bool reports_moves);

}  // namespace shoal::cli
