// `shoal volume mv` and `sync`, and the moves of `shoal node drain --volumes`.
#pragma once

#include "cli/frame/program.h"

#include <string>

namespace shoal::cli {

// Moves all groups of the node, one at a time. A group that cannot move does not hold up the
// others.
Outcome<void> move_volumes_away(Context& context, const std::string& wanted,
                                const std::string& node_id);

void add_volume_move_commands(Program& program, CLI::App& group);

}  // namespace shoal::cli
