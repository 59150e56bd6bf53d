// By which names a service is found by the others of its project.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/names.h"

#include <string>

namespace shoal::compose {

// What a service is called beside its own name, and what it calls others.
job::Naming read_names(const Member& service, const std::string& project, Problems& problems);

}  // namespace shoal::compose
