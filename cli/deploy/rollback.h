// What `up --rollback` needs of `shoal rollback`.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// Rolls back all jobs of a project after the release with that ID has failed. Returns `failure`
// with the result of the rollback added to it.
[[nodiscard]] Failure roll_back_project(Context& context, const std::string& project,
                                        const std::string& release_id, Failure failure);

}  // namespace shoal::cli
