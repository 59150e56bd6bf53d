// Reports the moves of volumes that a drain has made.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Waits until the replicas are healthy whose volumes have left the node. `before` has the main rows
// of all volumes from before the drain.
Outcome<void> await_moved_volumes(Context& context, const std::string& wanted,
                                  const std::string& node_id, const std::vector<Volume>& before);

}  // namespace shoal::cli
