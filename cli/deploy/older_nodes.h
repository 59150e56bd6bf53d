// Lets `up` work while a cluster is upgraded from the last release.
#pragma once

#include "cli/jobs/compose_file.h"

namespace shoal::cli {

// Beside an older node, removes the settings that only turn off defaults which are not in force
// yet.
Outcome<void> adapt_to_older_nodes(Context& context, compose::Project& project);

}  // namespace shoal::cli
