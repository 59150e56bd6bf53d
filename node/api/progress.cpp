#include "node/api/progress.h"

#include "node/api/values.h"

namespace shoal::api {
namespace {

bool is_steady_slot(const Slot& slot, WallTime now) {
    if (slot.outdated) return false;
    if (slot.state != "healthy" || slot.attempt) return slot.state == "complete";
    const auto since = parse_time(slot.since);
    return since && now.ms - since->ms >= kSteadyAfter.count();
}

// A replica that keeps crashing is down, also during each of its starts.
bool is_in_first_start(const Slot& slot) {
    return slot.restarts == 0 && (slot.state == "awarded" || slot.state == "starting" ||
                                  slot.state == "pulling" || slot.state == "waiting");
}

const char* state_of_replicas(const JobSummary& job, const std::vector<Slot>& slots) {
    const auto complete =
        static_cast<std::uint64_t>(std::ranges::count(slots, "complete", &Slot::state));
    if (complete >= job.replicas) return "complete";
    const bool is_batch = !slots.empty() && slots.front().attempt;
    if (is_batch && any_in_state(slots, {"failed"})) return "failed";
    if (is_batch && !any_in_state(slots, {"pending"})) return "in-progress";
    if (job.healthy + complete >= job.replicas) return "healthy";
    if (job.healthy > 0) return "degraded";
    const auto failed =
        static_cast<std::uint64_t>(std::ranges::count(slots, "failed", &Slot::state));
    if (failed + complete >= job.replicas) return "failed";
    return std::ranges::any_of(slots, is_in_first_start) ? "starting" : "down";
}

}  // namespace

ReleaseStatus release_status(const JobStatus& job, WallTime now) {
    if (job.release) return static_cast<const ReleaseStatus&>(*job.release);
    ReleaseStatus out{.wanted = std::max<std::uint64_t>(job.replicas, job.slots.size())};
    std::uint64_t steady = 0;
    for (const Slot& slot : job.slots) {
        const auto& state = slot.outdated ? or_empty(slot.successor).state : slot.state;
        if (!state.empty() && state != "pending" && state != "waiting") ++out.updated;
        // A replica of a batch is not finished while it runs.
        if (slot.attempt ? state == "complete" : is_healthy_or_complete(state)) ++out.healthy;
        if (is_steady_slot(slot, now)) ++steady;
    }
    out.steady = steady == out.wanted;
    return out;
}

std::string job_state(const JobSummary& job, const std::string& release,
                      const std::vector<Slot>& slots) {
    if (job.suspended) return "stopped";
    if (!job.trigger.empty())
        return or_empty(job.last_run).state == "failed" ? "failed" : "scheduled";
    if (!release.empty() && release != "current") return release;
    return job.replicas == 0 ? "stopped" : state_of_replicas(job, slots);
}

bool is_drain_finished(const Drain& drain) {
    if (drain.mode != "drained" || !drain.applied) return false;
    // A deadline also stops the replicas that a volume holds.
    if (!drain.drain_deadline.empty() && any_in_state(drain.replicas, {"volume"})) return false;
    return !any_in_state(drain.replicas, {"moving", "stopping", "running", "pending", "no-place"});
}

}  // namespace shoal::api
