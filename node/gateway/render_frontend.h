// The frontend, which finds the client and the route of each request, and holds it during a gap.
#pragma once

#include "node/gateway/render.h"

#include <string>

namespace shoal::gateway {

// The options of a listener that only the workers connect to.
[[nodiscard]] std::string socket_options(const NodeSetup& setup);

[[nodiscard]] bool may_hold_requests(const Wanted& wanted);

// Appends to the head of the configuration, and adds files.
void render_frontend(const Wanted& wanted, const NodeSetup& setup,
                     const std::string& acme_thumbprint, Config& config);

}  // namespace shoal::gateway
