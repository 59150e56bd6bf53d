// The priority of a job, and how the limit of a deploy token changes it.
#pragma once

#include "node/job/spec.h"

#include <algorithm>
#include <cstdint>

namespace shoal::job {

// Every 32-bit integer is valid, as in Kubernetes.
inline constexpr const char* kPriorityRule = "a whole number from -2147483648 to 2147483647";

// Adapts a job that a token with this limit submits. A negative limit replaces the default
// priority, and a stored priority above the limit is never lowered. `stored` may be null.
inline void apply_priority_limit(Spec& spec, const Spec* stored, std::int32_t limit) {
    if (spec.priority == 0) spec.priority = std::min(limit, 0);
    if (stored == nullptr || stored->priority <= limit || stored->priority < spec.priority) return;
    spec.priority = stored->priority;
    spec.preempts = stored->preempts;
}

}  // namespace shoal::job
