// Reads `x-shoal.priority` of the file and of its services.
#pragma once

#include "node/compose/project.h"

#include <cstdint>

namespace shoal::compose {

void read_priorities(Project& project, Problems& problems);

// Gives the priority to every service that has none of its own.
void set_project_priority(Project& project, std::int32_t priority);

}  // namespace shoal::compose
