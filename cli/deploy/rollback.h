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

// The same for a release that the cluster carries out. Without `rolls_back`, it only waits for the
// services that the failure has given back their ports.
[[nodiscard]] Failure recover_project(Context& context, const RolloutId& rollout, bool rolls_back,
                                      Failure failure);

}  // namespace shoal::cli
