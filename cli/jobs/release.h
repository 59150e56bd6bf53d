// What the field `release` of a job means for commands. A released agent reports no state there,
// and then none of these functions changes anything.
#pragma once

#include "cli/frame/context.h"

#include <chrono>
#include <string>
#include <vector>

namespace shoal::cli {

// "current", "rolling", "canary", "paused", "failed" or "rolled-back"; empty if the agent reports
// none.
[[nodiscard]] std::string release_state(const Job& job);

// Whether the release has failed, with or without a rollback.
[[nodiscard]] bool has_failed_release(const Job& job);

// Whether the cluster has yet to decide if the job's new version is good.
[[nodiscard]] bool awaits_verdict(const Job& job);

// Whether the cluster will fail the release if a new replica keeps crashing.
[[nodiscard]] bool fails_on_crashes(const Job& job);

// Whether the release was rolled back, and the last good version is not healthy everywhere yet.
[[nodiscard]] bool is_rolling_back(const Job& job);

// The summary of a release that is not current, for a table.
[[nodiscard]] Cell release_cell(const api::ReleaseLine& release);

// The time that the delays and monitor periods of these jobs add to a release.
[[nodiscard]] std::chrono::milliseconds configured_wait(const std::vector<Job>& jobs);

// A release that is paused, has failed or has canaries leaves outdated replicas alone. Returns such
// a job as if they were current, for commands that wait only for a number of replicas.
[[nodiscard]] Job with_any_version(Job job);

// Whether the job's release has canaries that wait for their promotion.
[[nodiscard]] bool has_canaries(const Job& job);

// Returns a job with canaries as if it had only those, for commands that wait for a release.
[[nodiscard]] Job with_canaries_only(Job job);

// Prints how to continue with those of the jobs that have canaries.
void print_canary_hints(Context& context, const std::vector<Job>& jobs);

// Says that the job's release is paused, and how to resume it. Empty if it is not paused.
[[nodiscard]] std::string paused_hint(const Job& job);

// Describes a release that is paused or has failed.
[[nodiscard]] Failure release_failure(Context& context, const Job& job);

}  // namespace shoal::cli
