// A job that two sides wrote at once, as halves of a cut cluster do: one version counts, the other
// is lost unless somebody looks.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

// "written on two sides at once; lost: the change at b (5m ago). ...", and what to do. Of a job
// that is in conflict.
[[nodiscard]] std::string conflict_of(const Job& job, WallTime now);

// A line for each job that is in conflict; of many, the first.
[[nodiscard]] std::vector<std::string> conflicts(Context& context,
                                                 const std::vector<JobLine>& jobs);

}  // namespace shoal::cli
