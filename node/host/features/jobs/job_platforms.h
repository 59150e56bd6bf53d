// Compares the platforms of a job with those of its image and of the nodes.
#pragma once

#include "node/host/core/operation.h"
#include "node/host/core/sight.h"
#include "node/job/spec.h"

#include <optional>

namespace shoal::host {

// Stores the variants of the job's pinned image in the job. Returns an error if no node can run it.
[[nodiscard]] std::optional<OperationError> store_platforms(const Sight& sight, job::Spec& spec);

// Whether submitting the job again would let it run on further nodes.
[[nodiscard]] bool has_outdated_platforms(const ClusterView& cluster, const job::Spec& spec);

}  // namespace shoal::host
