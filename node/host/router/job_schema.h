// What a job is as JSON, by the table of its members in node/job/members.h.
#pragma once

#include <nlohmann/json.hpp>

namespace shoal::host {

// Two shapes, by their names: "NewJob", as it is submitted, and "Job", of which all is told.
[[nodiscard]] nlohmann::json job_schemas();

}  // namespace shoal::host
