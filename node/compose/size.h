// Whether a service fits into a job, which every node keeps a copy of.
#pragma once

#include "node/compose/service.h"
#include "node/compose/yaml/reading.h"

namespace shoal::compose {

// Names the largest of what it says, found before anything of the project is started.
void check_size(const Service& service, Problems& problems);

}  // namespace shoal::compose
