// The address this node tells the others, found on this host (the rules: net/advertise.h).
#pragma once

#include "node/base/result.h"
#include "node/host/core/options.h"

#include <string>
#include <vector>

namespace shoal::host {

// Looks up names among `seeds`, for a few seconds at most. `before`: what it told at its last
// start; empty: this is the first.
[[nodiscard]] Result<std::string> find_own_address(const AgentOptions& options,
                                                   const std::vector<std::string>& seeds,
                                                   const std::string& before);

}  // namespace shoal::host
