// The `driver_opts` of networks.
#pragma once

#include "node/compose/project.h"
#include "node/compose/yaml/reading.h"

#include <set>
#include <string>

namespace shoal::compose {

// Adds a finding for each option that has no effect. It is refused if it would restrict access.
void judge_network_options(Project& project, Problems& problems);

// Gives the service's ports without an address the one to which its networks bind them.
void bind_ports(Project& project, const std::set<std::string>& networks, Service& service);

}  // namespace shoal::compose
