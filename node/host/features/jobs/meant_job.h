// Guesses which job a person meant by a name that no job has.
#pragma once

#include "node/host/core/operation.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <string>

namespace shoal::host {

// Near: also a name that is spelled a little differently. Do not use it to remove a job.
enum class Guess : std::uint8_t { Sure, Near };

// The error for a name that no job has. It suggests "shop/web" for "Shop/Web", and for "web" if no
// other project has such a service.
[[nodiscard]] OperationError no_such_job(const ClusterView& cluster, const std::string& name,
                                         Guess guess);

}  // namespace shoal::host
