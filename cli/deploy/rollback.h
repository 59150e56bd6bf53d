// What `up --rollback` needs of `shoal rollback`.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/rollout.h"

#include <string>

namespace shoal::cli {

// Rolls back all jobs of a project after the release with that ID has failed. Returns `failure`
// with the result of the rollback added to it.
[[nodiscard]] Failure roll_back_project(Context& context, const std::string& project,
                                        const std::string& release_id, Failure failure);

// The same for a release that the cluster carries out. If the user has asked for the rollback, it
// ends a release that is still open, unless only the command's time has run out. Otherwise it waits
// for what the cluster has undone by itself.
[[nodiscard]] Failure recover_project(Context& context, const RolloutId& rollout, bool is_asked,
                                      Failure failure);

}  // namespace shoal::cli
