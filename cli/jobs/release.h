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
[[nodiscard]] std::string release_state(const Json& job);

// Whether the release has failed, with or without a rollback.
[[nodiscard]] bool has_failed_release(const Json& job);

// Whether the cluster has yet to decide if the job's new version is good.
[[nodiscard]] bool awaits_verdict(const Json& job);

// Whether the cluster will fail the release if a new replica keeps crashing.
[[nodiscard]] bool fails_on_crashes(const Json& job);

// Whether the release was rolled back, and the last good version is not healthy everywhere yet.
[[nodiscard]] bool is_rolling_back(const Json& job);

// The summary of a release that is not current, for a table.
[[nodiscard]] Cell release_cell(const Json& release);

// The time that the delays and monitor periods of these jobs add to a release.
[[nodiscard]] std::chrono::milliseconds configured_wait(const std::vector<Json>& jobs);

// A release that is paused, has failed or has canaries leaves outdated replicas alone. Returns such
// a job as if they were current, for commands that wait only for a number of replicas.
[[nodiscard]] Json with_any_version(Json job);

// Whether the job's release has canaries that wait for their promotion.
[[nodiscard]] bool has_canaries(const Json& job);

// Returns a job with canaries as if it had only those, for commands that wait for a release.
[[nodiscard]] Json with_canaries_only(Json job);

// Prints how to continue with those of the jobs that have canaries.
void print_canary_hints(Context& context, const std::vector<Json>& jobs);

// Says that the job's release is paused, and how to resume it. Empty if it is not paused.
[[nodiscard]] std::string paused_hint(const Json& job);

// Describes a release that is paused or has failed.
[[nodiscard]] Failure release_failure(Context& context, const Json& job);

}  // namespace shoal::cli
