// Asks the nodes about their gateways.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

// The names of the nodes that are alive, beginning with the one that answers.
Outcome<std::vector<std::string>> living_nodes(Context& context);

// Waits until the gateways serve the routes of these jobs, and prints their URLs. It fails if a
// route is rejected, or if no node serves it.
Outcome<Exit> wait_for_routes(Context& context, const std::vector<std::string>& jobs);

// Gives the gateways time to take the routes that these jobs have, if any. It reports nothing.
void await_gateways(Context& context, const std::vector<std::string>& jobs);

}  // namespace shoal::cli
