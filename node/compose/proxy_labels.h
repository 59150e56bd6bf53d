// Turns the labels of Traefik, caddy-docker-proxy and nginx-proxy into `x-shoal.routes`, where the
// file or the command asks for that.
#pragma once

#include "node/compose/project.h"

#include <set>
#include <string>

namespace shoal::compose {

// Rewrites the project's tree, before its services are read.
// Returns the names of the services whose routes it has written.
std::set<std::string> translate_proxy_labels(const Source& source, const Variables& variables,
                                             Project& project, Problems& problems);

}  // namespace shoal::compose
