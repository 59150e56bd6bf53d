// Keys that an earlier release refused or ignored, and that --allow-ignored still leaves out.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/project.h"

#include <vector>

namespace shoal::compose {

// Earlier releases refused named AppArmor profiles, so any path that covers one still leaves it
// out.
void leave_out_apparmor_profiles(Project& project, const std::vector<Path>& ignored);

// Earlier releases warned of build platforms other than linux/amd64, and a path that covers one
// still leaves it out.
void leave_out_build_platforms(Project& project, const std::vector<Path>& ignored);

// Returns the finding for the key at `path` if one of the areas covers it.
[[nodiscard]] std::optional<Finding> left_out_as_before(const Path& path, Mark mark,
                                                        const std::vector<Path>& areas);

}  // namespace shoal::compose
