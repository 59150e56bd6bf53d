// Lets `up` work while a cluster is upgraded: a project comes up as it did under the older release.
#pragma once

#include "cli/jobs/compose_file.h"
#include "node/base/level.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::cli {

// Where a node does not know what a job says, changes the job to what that node's release made of
// the same file, and warns of what is lost. Fails for what the release refused. The nodes are only
// listed if some job says something new.
Outcome<void> adapt_to_older_nodes(Context& context, ComposeFile& file);

// True if `job` has `user_owned` files, and is not stored with any.
[[nodiscard]] bool gains_user_owned_files(const Json& job, const std::vector<Job>& existing);
[[nodiscard]] Json without_user_owned_files(Json job);

// While a node runs 0.4.0 or older, leaves `user_owned` out of the jobs that are not stored with
// it, and warns of that and of the names on that node's Docker socket.
Outcome<void> adapt_owners_and_names(Context& context, std::vector<Json>& jobs,
                                     const std::vector<Job>& existing);

// Fails, naming the node, if a node below `level` keeps `flag` from taking effect.
Outcome<void> require_current_nodes(Context& context, const std::string& wanted,
                                    const std::string& flag,
                                    std::uint32_t level = kReservationLevel);

}  // namespace shoal::cli
