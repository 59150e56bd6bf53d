// The networks of a file: who is kept from whom, and who from the world.
#pragma once

#include "node/compose/project.h"
#include "node/compose/yaml/reading.h"

#include <vector>

namespace shoal::compose {

// Gives each service that runs its networks. Where all services can reach one another, the project
// is their one network, and a job names only those that other projects can name too.
void join_networks(Project& project, Problems& problems);

// An alias applies in all networks of its service, and in Docker only in the network that has it.
// Returns a warning for each alias that therefore leads some client to one more service.
[[nodiscard]] std::vector<Problem> widened_aliases(const Project& project);

}  // namespace shoal::compose
