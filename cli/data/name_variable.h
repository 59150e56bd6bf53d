// Releases up to 0.4.0 did not set COMPOSE_PROJECT_NAME, so they read a file that uses it in
// another way. A project keeps that reading while it has data or containers that come from it.
#pragma once

#include "cli/frame/context.h"
#include "node/compose/project.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::cli {

// One file, read without and with the variable.
struct TwoReadings {
    compose::Project earlier{};
    compose::Project current{};
    std::string folder{};  // absolute
};

struct ReadingChoice {
    bool keeps_earlier = false;
    std::set<std::string> adopted{};  // volumes of the earlier reading that may belong to others
};

// If the project keeps the earlier reading, a warning says how to leave it. `jobs` are the
// project's stored jobs.
Outcome<ReadingChoice> choose_reading(Context& context, const TwoReadings& readings,
                                      const std::vector<Job>& jobs);

// Labels the services whose replicas mount any of these volumes.
void label_adopted_volumes(const std::set<std::string>& adopted, compose::Project& project);

// The volumes that the labels of these jobs name as adopted.
[[nodiscard]] std::set<std::string> adopted_volumes(const std::vector<Job>& jobs);

}  // namespace shoal::cli
