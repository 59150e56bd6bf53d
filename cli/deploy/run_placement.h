// `run --constraint` and `--spread` take the attributes that a Compose file may name.
#pragma once

#include "cli/frame/context.h"

namespace shoal::cli {

// Rewrites the job's constraints and spreads in the API's attributes: "node.hostname" becomes
// "node.name". What is not understood stays, and the node refuses it.
Outcome<void> translate_placement(Context& context, Json& job);

}  // namespace shoal::cli
