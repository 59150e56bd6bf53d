// Reads `x-shoal.deadline` of the file and of its services.
#pragma once

#include "node/compose/project.h"

#include <cstdint>

namespace shoal::compose {

inline constexpr std::uint32_t kDeadlineMaxMs = 24U * 3'600'000U;

// Returns the longest deadline of the file and of its enabled services, or 0 if there is none.
[[nodiscard]] std::uint32_t read_project_deadline(const Project& project, Problems& problems);

}  // namespace shoal::compose
