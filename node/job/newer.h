// Which members of a job older nodes do not know.
#pragma once

#include "node/job/spec.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::job {

// The members that this job says and that nodes of this level (node/base/level.h) do not know,
// such as "backup.disabled". It does not look into the items of lists.
[[nodiscard]] std::vector<std::string> members_above(std::uint32_t level, const Spec& spec);

}  // namespace shoal::job
