// Reads `x-shoal.routes` of a service.
#pragma once

#include "node/compose/service.h"

#include <string>

namespace shoal::compose {

// Sets the routes of the job, and the secrets that must be stored for them.
void read_routes(const Value& routes, const Surroundings& around, Service& out, Problems& problems);

// The prefix of the names under which `up` stores those secrets.
[[nodiscard]] inline std::string route_secret_prefix(const std::string& project) {
    return "route." + project + ".";
}

}  // namespace shoal::compose
