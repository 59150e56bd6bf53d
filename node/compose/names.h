// By which names a service is found by the others of its project.
#pragma once

#include "node/compose/findings.h"
#include "node/compose/reading.h"
#include "node/job/names.h"

#include <string>
#include <vector>

namespace shoal::compose {

// What a service is called beside its own name, and what it calls others.
job::Naming read_names(const Member& service, const std::string& project, Problems& problems);

// Aliases that would stand for several of the services that run. `root`: the whole file.
[[nodiscard]] std::vector<Finding> judge_aliases(const Value& root,
                                                 const std::vector<std::string>& services);

}  // namespace shoal::compose
