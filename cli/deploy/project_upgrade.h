// Keeps `up` from replacing the containers that a release started, where nothing is corrected.
#pragma once

#include "cli/jobs/project_plan.h"
#include "node/compose/project.h"

#include <vector>

namespace shoal::cli {

// Releases gave every copied file to root, with mode 0444 or 0555. For a file that everybody may
// read, that grants the same access as its own mode. They also left out empty subdirectories. `job`
// stays that way until something else replaces its containers.
[[nodiscard]] Json with_released_copies(Context& context, Json job, const compose::Project& project,
                                        const std::vector<Job>& existing, const Digests& digests);

// Releases gave a companion without `restart` the policy `always` of its job. `job` stays that way
// until something else replaces its containers.
[[nodiscard]] Json with_released_companions(Context& context, Json job,
                                            const compose::Project& project,
                                            const std::vector<Job>& existing,
                                            const Digests& digests);

// Releases stored a CPU reservation that equals the limit as the limit alone, which means the same.
[[nodiscard]] Json with_released_cpus(Json job, const std::vector<Job>& existing);

// Does what with_released_copies() does. A job that was stored without `user_owned` files also
// stays without them until something else replaces its containers.
[[nodiscard]] Json with_released_files(Context& context, Json job, const compose::Project& project,
                                       const std::vector<Job>& existing, const Digests& digests);

// A container that was stored with its `container_name` only as an alias keeps its name on the
// Docker socket.
[[nodiscard]] Json with_stored_docker_names(Json job, const std::vector<Job>& existing);

// A job of a manifest that was stored without job::kImageVolumesLabel stays without it.
[[nodiscard]] Json with_stored_image_volumes(Json job, const std::vector<Job>& existing);

// Submits the jobs again that keep access from an earlier release. That replaces no container.
void adopt_safe_defaults(std::vector<Step>& steps);

// One sentence for each access that the plan closes, with the way to keep it.
[[nodiscard]] std::vector<std::string> closed_access(const std::vector<Step>& steps);

}  // namespace shoal::cli
