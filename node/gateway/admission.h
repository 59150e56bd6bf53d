// Refuses jobs and settings that conflict with the routes or the ports of the gateway.
#pragma once

#include "node/gateway/table.h"

namespace shoal::gateway {

// Checks a job that is about to be written. Conflict: another job has one of its routes, or the
// job and the gateway need the same port. Malformed: a route cannot be served.
[[nodiscard]] Result<void> admit_job(const Cluster& cluster, const job::Spec& spec);

// Checks only what an action such as `scale` or `resume` adds to a stored job, so that a job that
// is already in conflict can still be scaled, restarted and stopped.
[[nodiscard]] Result<void> admit_change(const Cluster& cluster, const job::Spec& before,
                                        const job::Spec& after);

// Checks settings that are about to be written, and are those of `cluster`.
[[nodiscard]] Result<void> admit_settings(const Cluster& cluster);

}  // namespace shoal::gateway
