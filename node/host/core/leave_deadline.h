// The deadline of a request to leave the cluster that names none.
#pragma once

#include "node/base/time.h"

namespace shoal::host {

// With this value, Node::leave() drains for as long as `drain-on-shutdown` allows, and gives the
// remaining containers the default time to stop. Any other deadline limits both steps.
inline constexpr Duration kNoLeaveDeadline = Duration::max();

}  // namespace shoal::host
