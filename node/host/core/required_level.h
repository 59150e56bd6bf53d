// Refuses what an older member of the cluster cannot handle.
#pragma once

#include "node/host/core/operation.h"

namespace shoal::host {

// Conflict: a member is below the level. `lack` ends the sentence "node NAME runs an older shoal,
// which".
[[nodiscard]] OperationResult<void> require_level(const ClusterView& cluster, Instant now,
                                                  std::uint32_t level, const std::string& lack);

}  // namespace shoal::host
