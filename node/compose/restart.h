// The restart policy of a service that is written for Swarm and names none.
#pragma once

#include "node/compose/project.h"

namespace shoal::compose {

// Swarm always restarts such a service, and Docker Compose never does. Here it restarts on failure,
// with a remark, unless another service waits for it to complete.
void imply_restart(Project& project);

}  // namespace shoal::compose
