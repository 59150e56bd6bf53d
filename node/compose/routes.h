// Reads `x-shoal.routes` of a service.
#pragma once

#include "node/compose/service.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::compose {

// Sets the routes of the job, and the secrets that must be stored for them.
void read_routes(const Value& routes, const Surroundings& around, Service& out, Problems& problems);

// In Traefik and in an Ingress, a path has only its own guards. So the routes of the `translated`
// services, which come from there, inherit none from one another.
void keep_guards_apart(std::vector<Service>& services, const std::set<std::string>& translated);

// Stores with each route the guards that it inherits from others of the file. It then keeps them
// while the enclosing service is missing, as during `down`, and on the gateways of 0.5.0.
void copy_inherited_guards(std::vector<Service>& services);

// The prefix of the names under which `up` stores those secrets.
[[nodiscard]] inline std::string route_secret_prefix(const std::string& project) {
    return "route." + project + ".";
}

}  // namespace shoal::compose
