// `shoal doctor --failover`: what would happen if a node failed.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// An empty `node` stands for each node in turn.
Outcome<Exit> forecast_failover(Context& context, const std::string& node);

}  // namespace shoal::cli
