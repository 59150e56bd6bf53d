// The dependencies of jobs through `after`, both direct and indirect.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// The job itself, and then all jobs that it comes after.
[[nodiscard]] std::vector<const job::Spec*> with_dependencies(const View& view,
                                                              const job::Spec& spec);

// The given jobs, and then all jobs that come after one of them.
[[nodiscard]] std::vector<const job::Spec*> with_dependents(const View& view,
                                                            std::vector<const job::Spec*> jobs);

// A hook, a batch or a migration that is under way and depends on one of the jobs. One-off commands
// do not count, because they may be a shell that somebody has left open.
[[nodiscard]] std::optional<std::string> running_dependent(
    const View& view, const std::vector<const job::Spec*>& jobs);

// True if the node is closed, and neither a shutdown nor a deadline cuts its maintenance short.
[[nodiscard]] bool waits_for_runs(const View& view, const NodeId& node);

}  // namespace shoal::placement
