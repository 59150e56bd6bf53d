// Lets `up` work while a cluster is upgraded: a project comes up as it did under the older release.
#pragma once

#include "cli/jobs/compose_file.h"

#include <string>

namespace shoal::cli {

// Where a node does not know what a job says, changes the job to what that node's release made of
// the same file, and warns of what is lost. Fails for what the release refused. The nodes are only
// listed if some job says something new.
Outcome<void> adapt_to_older_nodes(Context& context, ComposeFile& file);

// Fails, naming the node, if a node of an earlier release keeps `flag` from taking effect.
Outcome<void> require_current_nodes(Context& context, const std::string& wanted,
                                    const std::string& flag);

}  // namespace shoal::cli
