// The disks, memory and load of this node's host.
#pragma once

#include "node/api/endpoints/hosts.h"
#include "node/host/core/member.h"

namespace shoal::host {

// Never waits for a disk: their figures are those of the last periodic check.
[[nodiscard]] api::HostUsage host_usage(const Member& member);

}  // namespace shoal::host
