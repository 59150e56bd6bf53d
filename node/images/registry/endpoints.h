// The servers that may have the images of a registry: its mirrors in their order, and the registry
// itself. They are read from the folder that containerd and Docker read.
#pragma once

#include "node/base/result.h"
#include "node/images/registry/endpoint.h"

#include <string>
#include <vector>

namespace shoal::host::registry {

// `folders` holds one for each registry: HOST_PORT_, HOST:PORT, or _default for all others.
// `insecure`: the registry itself may be anybody, and speak plain HTTP.
// `docker_folders` has the registry's certificates if `folders` names none.
[[nodiscard]] Result<std::vector<Endpoint>> endpoints_of(const std::string& host,
                                                         const std::string& folders, bool insecure,
                                                         const std::string& docker_folders);

}  // namespace shoal::host::registry
