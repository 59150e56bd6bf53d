// Whether a job may be placed yet, or has to wait for the jobs it comes after. Functions of the
// view alone, so every node can say what a job waits for.
//
// The conditions hold back the first placement of each template generation and, for a limited time,
// the starts after a boot. Once a replica of that generation has been placed, lost replicas are
// replaced and further ones placed without asking again: a database that is down must not keep a
// web server from moving. For a job with a trigger, they hold back the first placement of each run.
#pragma once

#include "placement/model/view.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// What the job waits for, as a sentence; nothing: it may be placed.
[[nodiscard]] std::optional<std::string> waits_for(const View& view, const job::Spec& spec);

// Whether a job that has yet to be placed waits until this one is healthy.
[[nodiscard]] bool is_awaited_until_healthy(const View& view, const std::string& job);

// Returns the newest claim of a replica of this node, or nothing if the node has no such replica.
using OwnClaim = std::function<std::optional<Claim>(const ContainerId&)>;

// After a boot, a replica waits for a dependency of which no replica meets the condition, while a
// replica is starting or is on an absent node. Returns the reason. The caller limits the wait.
[[nodiscard]] std::optional<std::string> waits_after_boot(const View& view, const job::Spec& placed,
                                                          Instant now, const OwnClaim& own_claim);

// The jobs that the job comes after, directly or through others. The direct ones are first.
[[nodiscard]] std::vector<std::string> dependency_names(const View& view, const job::Spec& placed);

// A circle of jobs that wait for each other, as "a, b, a" for the job a; empty if there is none
// through this job.
[[nodiscard]] std::vector<std::string> circle_through(const View& view, const job::Spec& spec);

// A Conflict that names the circle, if the job would close one.
[[nodiscard]] Result<void> check_order(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
