// Remarks on values that are accepted, but probably do not do what their author expects.
#pragma once

#include "node/compose/project.h"

namespace shoal::compose {

// Adds those of the services that run to the remarks of the project.
void add_remarks(Project& project);

}  // namespace shoal::compose
