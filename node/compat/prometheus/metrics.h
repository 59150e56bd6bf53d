// What this node tells Prometheus in numbers, in its text format.
#pragma once

#include "node/host/core/member.h"

#include <string>

namespace shoal::host {

// Containers of this node under the names of cadvisor; services that this node looks after; and all
// members as it sees them.
[[nodiscard]] std::string metrics_of(Member& member, WallTime now);

}  // namespace shoal::host
