// What the commands that list and wait for jobs need to know of batches and scheduled jobs.
#pragma once

#include "cli/text/json.h"

#include <algorithm>
#include <string>
#include <vector>

namespace shoal::cli {

// An agent reports `attempt` for the replicas of a batch only.
[[nodiscard]] inline bool is_batch_replica(const Json& slot) {
    return slot.contains("attempt");
}

// Whether the job's replicas are to become complete rather than healthy.
[[nodiscard]] inline bool has_batch_replicas(const Json& job) {
    const auto& slots = items_at(job, "slots");
    return std::any_of(slots.begin(), slots.end(), is_batch_replica);
}

[[nodiscard]] inline bool is_any_batch_running(const std::vector<Json>& jobs) {
    return std::any_of(jobs.begin(), jobs.end(), [](const Json& job) {
        const auto& slots = items_at(job, "slots");
        return std::any_of(slots.begin(), slots.end(), [](const Json& slot) {
            return is_batch_replica(slot) && text_at(slot, "state") == "healthy";
        });
    });
}

// Whether a job that is about to be submitted runs on a schedule or on request.
[[nodiscard]] inline bool specifies_trigger(const Json& job) {
    const auto manual = text_at(job, "manual");
    return !items_at(job, "schedule").empty() || (!manual.empty() && manual != "allowed");
}

// Whether the run has failed, was lost or was missed.
[[nodiscard]] inline bool is_bad_run(const Json& run) {
    const auto state = text_at(run, "state");
    return state == "failed" || state == "lost" || state == "missed";
}

// How the job's last run went, and when it runs next; empty for a job without a trigger.
[[nodiscard]] inline std::string describe_trigger(const Json& job) {
    if (!job.contains("trigger")) return {};
    if (is_set(job, "expired")) return "no further runs";
    const auto last = text_at(member(job, "last_run"), "state");
    std::string out;
    if (!last.empty()) out = last == "running" ? "running, " : "last run " + last + ", ";
    const auto requested = text_at(member(job, "requested_run"), "time");
    if (!requested.empty()) out += "run requested for " + requested + ", ";
    if (job.contains("next_run")) return out + "next run " + text_at(job, "next_run");
    if (text_at(job, "trigger") == "dependency") return out + "runs only as a dependency";
    return out + (text_at(job, "trigger") == "manual" ? "no schedule" : "schedule suspended");
}

}  // namespace shoal::cli
