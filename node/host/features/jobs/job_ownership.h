// Checks and records which project the volumes and the image of a job belong to.
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/member.h"
#include "node/job/spec.h"

namespace shoal::host::jobs {

// Adapts a submitted job to the caller's access token. A Docker socket that names no projects shows
// only those of the token, and the priority follows job::apply_priority_limit().
void adapt_to_token(const ClusterView& cluster, const Caller& caller, job::Spec& spec);

// Denied: the caller may not write this version of the job. Conflict: the job's image name belongs
// to other projects, which holds for an administrator too. This refuses a request before it pulls
// an image; the final decision is that of admission.h.
[[nodiscard]] OperationResult<void> allow_job(const ClusterView& cluster, const Caller& caller,
                                              const job::Spec& spec);

// Records the job's project as the owner of the volumes that a deploy token is the first to use, so
// that they stay the project's after its jobs are removed. Call it before the job is written.
void record_volume_owners(Member& member, const Caller& caller, const job::Spec& spec);

// The part of allow_job() that refuses an image which another project has loaded.
[[nodiscard]] OperationResult<void> check_image_owners(const ClusterView& cluster,
                                                       const job::Spec& spec);

}  // namespace shoal::host::jobs
