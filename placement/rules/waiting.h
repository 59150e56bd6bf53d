// Whether a job may be placed yet, or has to wait for the jobs it comes after. Functions of the
// view alone, so every node can say what a job waits for.
//
// The conditions hold back the first placement of each template generation, and nothing else. Once
// a replica of that generation has been placed, lost replicas are replaced and further ones placed
// without asking again: a database that is down must not keep a web server from moving. For a
// job with a trigger, they hold back the first placement of each run.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// What the job waits for, as a sentence; nothing: it may be placed.
[[nodiscard]] std::optional<std::string> waits_for(const View& view, const job::Spec& spec);

// A circle of jobs that wait for each other, as "a, b, a" for the job a; empty if there is none
// through this job.
[[nodiscard]] std::vector<std::string> circle_through(const View& view, const job::Spec& spec);

// A Conflict that names the circle, if the job would close one.
[[nodiscard]] Result<void> check_order(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
