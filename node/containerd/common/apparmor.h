// Chooses the AppArmor profile of a container, and loads the default profile into the kernel.
//
// A process without a profile takes the host's profile for the path of each program that it
// executes, so the default profile also keeps the host's profiles out of containers.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <functional>
#include <string>
#include <string_view>

namespace shoal::host::ctrd {

inline constexpr std::string_view kDefaultAppArmorProfile = "shoal-default";

struct AppArmorHost {
    // Returns the kernel's list of profiles, a "NAME (MODE)" a line. Empty: there is no AppArmor.
    std::function<Result<std::string>()> list{};
    // Loads or replaces the default profile. Empty: containers get no default profile.
    std::function<Result<void>()> load_default{};
};

// Detects AppArmor and loads the default profile. If that fails, it logs a warning. Blocks.
[[nodiscard]] AppArmorHost set_up_apparmor();

// Returns the profile that the container runs with, or an empty text for none. Loads the default
// profile again if it was unloaded. Malformed: the job's profile is not loaded. Blocks.
[[nodiscard]] Result<std::string> prepare_apparmor_profile(const AppArmorHost& host,
                                                           const job::Template& container);

}  // namespace shoal::host::ctrd
