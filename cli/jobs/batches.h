// What the commands that list and wait for jobs need to know of batches and scheduled jobs.
#pragma once

#include "cli/client/responses.h"

#include <algorithm>
#include <string>
#include <vector>

namespace shoal::cli {

// An agent reports `attempt` for the replicas of a batch only.
[[nodiscard]] inline bool is_batch_replica(const api::Slot& slot) {
    return slot.attempt.has_value();
}

// Whether the job's replicas are to become complete rather than healthy.
[[nodiscard]] inline bool has_batch_replicas(const Job& job) {
    return std::ranges::any_of(job.slots, is_batch_replica);
}

[[nodiscard]] inline bool is_any_batch_running(const std::vector<Job>& jobs) {
    return std::ranges::any_of(jobs, [](const Job& job) {
        return std::ranges::any_of(job.slots, [](const api::Slot& slot) {
            return is_batch_replica(slot) && slot.state == "healthy";
        });
    });
}

// Whether a job that is about to be submitted runs on a schedule or on request.
[[nodiscard]] inline bool specifies_trigger(const Job& job) {
    return !job.schedule.empty() || (!job.manual.empty() && job.manual != "allowed");
}

// Whether the run has failed, was lost or was missed.
[[nodiscard]] inline bool is_bad_run(const api::JobRun& run) {
    return run.state == "failed" || run.state == "lost" || run.state == "missed";
}

// How the job's last run went, and when it runs next; empty for a job without a trigger.
[[nodiscard]] inline std::string describe_trigger(const api::JobSummary& job) {
    if (job.trigger.empty()) return {};
    if (job.expired) return "no further runs";
    const auto& last = or_empty(job.last_run).state;
    std::string out;
    if (!last.empty()) out = last == "running" ? "running, " : "last run " + last + ", ";
    const auto& requested = or_empty(job.requested_run).time;
    if (!requested.empty()) out += "run requested for " + requested + ", ";
    if (!job.next_run.empty()) return out + "next run " + job.next_run;
    if (job.trigger == "dependency") return out + "runs only as a dependency";
    return out + (job.trigger == "manual" ? "no schedule" : "schedule suspended");
}

}  // namespace shoal::cli
