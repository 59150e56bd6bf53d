// The routes that start, show and abort the release of a project.
#pragma once

#include "node/api/endpoints/release_writes.h"
#include "node/api/endpoints/releases.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

// The project that the path names, if the caller may deploy it.
[[nodiscard]] OperationResult<std::string> deployable_project(const Call& call);

// A job that the newest rollout of the project has marked; null if the project has no rollout.
[[nodiscard]] const job::Spec* job_of_newest_rollout(const placement::View& view,
                                                     const std::string& project);

void post_release(const CallOf<api::kReleaseProject>& call);
void show_rollout(const CallOf<api::kShowRollout>& call);
void abort_release(const CallOf<api::kAbortRelease>& call);

}  // namespace shoal::host
