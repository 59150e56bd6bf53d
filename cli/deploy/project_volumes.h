// Which volumes `down -v` removes.
#pragma once

#include "cli/jobs/compose_file.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

struct ProjectVolumes {
    std::vector<std::string> names{};  // to be removed
    std::optional<Failure> kept{};     // why others stay, to be reported at the end
};

// Finds the volumes that the project's `jobs` mount and those that its Compose file declares. It
// leaves out external ones, folders of the host, and those that another job mounts.
Outcome<ProjectVolumes> project_volumes(Context& context, ComposeWords words,
                                        const ProjectName& project, const std::vector<Job>& jobs);

}  // namespace shoal::cli
