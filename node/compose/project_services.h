// All services of a project: which are enabled, what they refer to, and which volumes they share.
#pragma once

#include "node/compose/project.h"
#include "node/compose/yaml/reading.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::compose {

struct ServiceInputs {
    const Source& source;
    const Variables& variables;
    // The variables of the services that have their own, by the name of the service.
    const std::map<std::string, std::shared_ptr<const Variables>>& own_variables;
};

// Reads the services in `project.root` into the project, which must have its name already.
void read_services(const ServiceInputs& inputs, Project& project, Problems& problems);

}  // namespace shoal::compose
