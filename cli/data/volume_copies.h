// `shoal volume use` and `shoal volume rm --kept`, which act on a copy on the node of `--node`.
#pragma once

#include "cli/frame/program.h"

#include <string>

namespace shoal::cli {

// Without a `copy_id`, the node must have one kept copy of the volume.
Outcome<View> remove_volume_copy(Context& context, const std::string& name,
                                 const std::string& copy_id);

// Those on all nodes, unless `--node` is set.
Outcome<View> remove_kept_copies(Context& context, const std::string& name);

void add_volume_use_command(Program& program, CLI::App& group);

}  // namespace shoal::cli
