// The service for which a hook or a one-off command runs.
#pragma once

#include "node/job/one_off.h"
#include "node/job/spec.h"

#include <string>

namespace shoal::job {

// Returns an empty string for any other job.
[[nodiscard]] inline std::string served_job(const Spec& spec) {
    return is_hook(spec) ? service_of_hook(spec) : service_of_one_off(spec.name);
}

}  // namespace shoal::job
