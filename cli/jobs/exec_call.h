// A command for a replica's container, through whichever node answers.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/exec_door.h"
#include "node/api/endpoints/replicas.h"

#include <string>

namespace shoal::cli {

// "web", "web.2", "logs@b": the replica, or of several the one that is best off; that one is named
// on standard error.
Outcome<Replica> replica_to_ask(Context& context, const std::string& name,
                                const std::string& wanted);

// Starts the command that `body` says (docs/reference/api.md, "exec") in the replica's container.
Outcome<ExecLine> call_in(Context& context, const Replica& replica, const std::string& wanted,
                          api::ExecCommand body);

}  // namespace shoal::cli
