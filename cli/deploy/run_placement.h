// `run --constraint` and `--spread` take the attributes that a Compose file may name.
#pragma once

#include "cli/frame/context.h"

namespace shoal::cli {

// Rewrites the job's constraints and spreads in the API's attributes: "node.hostname" becomes
// "node.name". What is not understood stays, and the node refuses it. A platform becomes a
// constraint.
Outcome<void> translate_placement(Context& context, const std::string& platform, Json& job);

}  // namespace shoal::cli
