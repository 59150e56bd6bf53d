// Keeps `up` and `run` from starting jobs on data that a container of Docker still writes to.
#pragma once

#include "cli/data/host_folders.h"
#include "cli/jobs/project_plan.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

inline constexpr const char* kIgnoreDockerHelp =
    "do not check whether Docker uses the same host directories or volume names";

struct DockerGuard {
    std::string wanted{};  // what a refusal says cannot be done
    FolderOwner owner{};
    bool dry_run = false;  // A refusal is only announced.
    // With --from-docker: the containers that the import stops.
    std::optional<std::vector<std::string>> taken_over{};
};

// Checks the mounts that the steps begin to use, so an update of a running job is never blocked.
// Fails with Exit::Conflict for a live writer, and warns of all other findings.
Outcome<void> guard_against_docker(Context& context, const DockerGuard& guard,
                                   const std::vector<Step>& steps,
                                   const std::vector<HostFolder>& folders);

}  // namespace shoal::cli
