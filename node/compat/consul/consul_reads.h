// What clients of Consul read of the catalog, of health and of the agent.
#pragma once

#include "node/compat/face.h"

#include <string>

namespace shoal::host::consul {

// False: the path is none of these.
bool answer_read(const FaceCall& call, const std::string& path);

}  // namespace shoal::host::consul
