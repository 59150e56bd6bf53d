// `shoal volume mv` and `sync`, and the moves of `shoal node drain --volumes`.
#pragma once

#include "cli/frame/program.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Moves all groups of the node, one at a time. A group that cannot move does not hold up the
// others.
Outcome<void> move_volumes_away(Context& context, const std::string& wanted,
                                const std::string& node_id);

// Waits until the replicas are healthy whose volumes have left the node. `before` has the main rows
// of all volumes from before the drain.
Outcome<void> await_moved_volumes(Context& context, const std::string& wanted,
                                  const std::string& node_id, const std::vector<Volume>& before);

void add_volume_move_commands(Program& program, CLI::App& group);

}  // namespace shoal::cli
