// What clients of Consul tell the agent they speak to: services they register, and how these are.
#pragma once

#include "node/compat/face.h"

#include <string>

namespace shoal::host::consul {

// False: the path is none of these calls.
bool answer_agent(const FaceCall& call, const std::string& path);

}  // namespace shoal::host::consul
