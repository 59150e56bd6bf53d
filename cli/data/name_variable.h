// Releases up to 0.4.0 did not set COMPOSE_PROJECT_NAME, so they read a file that uses it in
// another way. A project keeps that reading while it has data or containers that come from it.
#pragma once

#include "cli/frame/context.h"
#include "node/compose/project.h"

#include <string>
#include <vector>

namespace shoal::cli {

// One file, read without and with the variable.
struct TwoReadings {
    compose::Project earlier{};
    compose::Project current{};
    std::string folder{};  // absolute
};

// Whether the project keeps the earlier reading. If so, a warning says how to leave it. `jobs` are
// the project's stored jobs.
Outcome<bool> keeps_earlier_reading(Context& context, const TwoReadings& readings,
                                    const std::vector<Job>& jobs);

}  // namespace shoal::cli
