// Lets `up` work while a cluster is upgraded: a project comes up as it did under the older release.
#pragma once

#include "cli/jobs/compose_file.h"

namespace shoal::cli {

// Where a node does not know what a job says, changes the job to what that node's release made of
// the same file, and warns of what is lost. Fails for what the release refused. The nodes are only
// listed if some job says something new.
Outcome<void> adapt_to_older_nodes(Context& context, ComposeFile& file);

}  // namespace shoal::cli
