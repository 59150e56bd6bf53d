// How a service's program runs and what it may do.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/process.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

// `memory`: the service's limit, 0 if it has none. `privileges`: places that ask for more than a
// container may have on a node that allows no privileges.
job::ProcessWish read_process(const Member& service, std::uint64_t memory,
                              std::vector<Problem>& privileges, Problems& problems);

// The profile that an item of `security_opt` names; nothing if the item is not about AppArmor.
[[nodiscard]] std::optional<std::string> apparmor_profile_in(std::string_view option);

}  // namespace shoal::compose
