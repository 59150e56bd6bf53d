// `shoal up --ttl`: a project that is removed when its time to live has run out.
#pragma once

#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::cli {

// Gives every service the time to live that `flag` specifies. Fails if the project
// exists without a time to live.
Outcome<void> apply_ttl_flag(Context& context, compose::Project& project, const std::string& flag);

struct ProjectTtl {
    std::uint64_t ms = 0;             // 0: the project is permanent
    std::vector<std::string> jobs{};  // the existing jobs that have to be renewed
};

// The time to live of --ttl, or otherwise the one that the existing jobs have.
[[nodiscard]] ProjectTtl ttl_of_project(const compose::Project& project,
                                        const std::vector<Job>& existing);

// Renews the jobs that the steps do not write: unchanged ones, and those that were not selected.
Outcome<void> renew_project(Context& context, const std::string& project, const ProjectTtl& ttl,
                            const std::vector<Step>& steps);

}  // namespace shoal::cli
