// Registrations, heartbeats and other changes that clients of Eureka send. Any node takes them, and
// passes them on to the node that holds the instance.
#pragma once

#include "node/compat/face.h"

#include <string>

namespace shoal::host::eureka {

// `rest`: the path behind "/apps/APP/".
void answer_write(const FaceCall& call, const std::string& app, const std::string& rest);

}  // namespace shoal::host::eureka
