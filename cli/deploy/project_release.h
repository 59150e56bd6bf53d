// Sends the plan of `up` to the cluster as one release.
#pragma once

#include "cli/deploy/project_writes.h"
#include "node/api/endpoints/release_writes.h"
#include "node/compose/project.h"

namespace shoal::cli {

struct WholeRelease {
    const compose::Project& project;
    const std::vector<Step>& steps;
    ReleaseOptions options{};
    std::optional<bool> rollback{};  // nothing: the agent decides
    std::uint32_t deadline_ms = 0;
    bool starts_here = false;
};

// Fails if the agent would refuse the release. An agent that cannot check it counts as agreeing.
Outcome<void> check_release(Context& context, const WholeRelease& release);

// The same, and it prints and returns the agent's remarks about room.
Outcome<std::vector<api::RoomRemark>> preview_release(Context& context,
                                                      const WholeRelease& release);

Outcome<Done> send_release(Context& context, const WholeRelease& release);

// Whether send_release() has failed only because the project must be written job by job.
[[nodiscard]] bool needs_single_writes(const Failure& failure);

}  // namespace shoal::cli
