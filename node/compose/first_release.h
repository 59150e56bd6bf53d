// Keys that release 0.1.0 refused or ignored and that are honoured now. A script that names one
// with
// --allow-ignored still goes without it.
//
// Release 0.2.0 rejected a path that covers no refused or ignored key. So only such a path is read
// as 0.1.0 read it, and the commands that 0.2.0 accepted keep their meaning.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/project.h"

#include <string_view>
#include <vector>

namespace shoal::compose {

inline constexpr std::string_view kLeftOutAsBefore =
    "skipped because of --allow-ignored, although this version supports it";

// Returns the paths that only 0.1.0 can have needed. `project` is null if the file has errors,
// which may be in the keys that 0.1.0 did not read.
[[nodiscard]] std::vector<Path> first_release_paths(const std::vector<Path>& areas,
                                                    const Project* project);

// Removes such keys from the tree of a file before it is read, and reports them.
void remove_first_release_keys(Value& root, const std::vector<Path>& areas,
                               std::vector<Finding>& findings);

// Reverts and reports the keys that have to stay in the tree. Networks are only reported.
void revert_first_release_keys(Project& project, const std::vector<Path>& areas);

// Both releases refused named AppArmor profiles, so any path that covers one still leaves it out.
void leave_out_apparmor_profiles(Project& project, const std::vector<Path>& ignored);

// Both releases warned of build platforms other than linux/amd64, and a path that covers one still
// leaves it out.
void leave_out_build_platforms(Project& project, const std::vector<Path>& ignored);

// Returns the finding for the key at `path` if one of the areas covers it.
[[nodiscard]] std::optional<Finding> left_out_as_before(const Path& path, Mark mark,
                                                        const std::vector<Path>& areas);

}  // namespace shoal::compose
