// The parameter `container` of the routes for logs and usage, which selects a container of a pod.
#pragma once

#include "node/host/router/call.h"

#include <string>

namespace shoal::host {

// Returns the name that the selected container of the job has in a ContainerId. A container of a
// release that has failed, or of a job that no longer exists, can be selected too.
[[nodiscard]] Result<std::string> chosen_container(const Call& call, const std::string& job);

}  // namespace shoal::host
