// What follows from the replicas in a response.
#pragma once

#include "node/api/endpoints/jobs.h"
#include "node/api/endpoints/nodes.h"
#include "node/base/time.h"

#include <algorithm>
#include <chrono>
#include <string_view>

namespace shoal::api {

// A replica that crashes after a second was healthy for that second, so a release is finished only
// when all replicas have been healthy for this long.
inline constexpr std::chrono::milliseconds kSteadyAfter{5'000};

// Whether a replica in this state needs nothing more: it is healthy, or has completed.
[[nodiscard]] constexpr bool is_healthy_or_complete(std::string_view state) {
    return state == "healthy" || state == "complete";
}

// Whether a node with this status is expected to answer.
[[nodiscard]] constexpr bool is_present(std::string_view standing) {
    return standing == "alive" || standing == "suspect";
}

[[nodiscard]] bool any_in_state(const auto& replicas,
                                std::initializer_list<std::string_view> states) {
    return std::ranges::any_of(replicas, [&](const auto& replica) {
        return std::ranges::count(states, replica.state) != 0;
    });
}

// Returns the status in the job's `release`, or computes it if the job has none.
[[nodiscard]] ReleaseStatus release_status(const JobStatus& job, WallTime now);

// The field `state` of a job. `release` is the state of its release, and may be empty if current.
[[nodiscard]] std::string job_state(const JobSummary& job, const std::string& release,
                                    const std::vector<Slot>& slots);

// Whether the node is drained, and has only replicas left that the drain leaves where they are.
[[nodiscard]] bool is_drain_finished(const Drain& drain);

}  // namespace shoal::api
