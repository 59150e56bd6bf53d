// The steps from a client's job to the one that the agent gets. Only permit() writes something.
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/member.h"

namespace shoal::host::jobs {

[[nodiscard]] OperationError no_ttl_error(const std::string& name);

[[nodiscard]] agent::ClientJob client_job(const Member& member, job::Spec spec,
                                          const WriteOptions& options);

// Adapts the job to the nodes of the cluster, and gives it its time zones and its release.
[[nodiscard]] OperationResult<agent::ClientJob> prepare_submission(const Member& member,
                                                                   job::Spec spec,
                                                                   const WriteOptions& options,
                                                                   const job::ReleaseInfo& release);

// Adds what follows from the pinned images. Returns the directories that the image declares as
// volumes, and that no volume keeps.
[[nodiscard]] OperationResult<std::vector<std::string>> apply_images(const Member& member,
                                                                     agent::ClientJob& job);

// The last step, also for a restored job: it moves large files out of the job.
[[nodiscard]] OperationResult<void> prepare_storage(const Member& member, agent::ClientJob& job);

// Lets a written job use the host of this node as it asks to. Call it only for a trusted caller.
void permit(Member& member, const job::Spec& spec);

}  // namespace shoal::host::jobs
