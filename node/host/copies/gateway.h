// Tells a node whose own link is down from one whose only peer is gone.
#pragma once

#include "node/base/result.h"

namespace shoal::host::copies {

// Pings the IPv4 default gateway. It blocks for up to 3 seconds.
[[nodiscard]] Result<void> ping_gateway();

}  // namespace shoal::host::copies
