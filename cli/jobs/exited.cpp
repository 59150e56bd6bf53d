#include "cli/jobs/exited.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace shoal::cli {
namespace {

bool is_awaited_as(const Job& job, const std::vector<Job>& jobs, const char* condition) {
    for (const auto& other : jobs) {
        for (const auto& after : other.after) {
            const bool names_it = after.job == job.name;
            if (names_it && after.condition == condition) return true;
        }
    }
    return false;
}

// The replicas of the job's current version that have exited with status 0.
std::uint64_t count_completed(const Job& job) {
    std::uint64_t count = 0;
    for (const auto& slot : job.slots) {
        const auto& state = slot.outdated ? or_empty(slot.successor).state : slot.state;
        if (state == "complete") ++count;
    }
    return count;
}

}  // namespace

bool has_exited(const api::Slot& slot) {
    return !slot.outdated && (slot.state == "complete" || slot.state == "failed");
}

bool has_exited_replicas(const Job& job) {
    if (!job.trigger.empty() || has_batch_replicas(job)) return false;
    return job.replicas > 0 && std::ranges::any_of(job.slots, has_exited);
}

bool has_only_exited_replicas(const Job& job) {
    return has_exited_replicas(job) && std::ranges::all_of(job.slots, has_exited);
}

bool has_failed_entirely(const Job& job) {
    const auto has_failed = [](const api::Slot& slot) {
        return !slot.outdated && slot.state == "failed";
    };
    return job.trigger.empty() && service_of_hook(job).empty() && !job.slots.empty() &&
           std::ranges::all_of(job.slots, has_failed);
}

bool is_completed_dependency(const Job& job, const std::vector<Job>& jobs) {
    return count_completed(job) >= job.replicas && is_awaited_as(job, jobs, "complete");
}

bool is_server_job(const Job& job, const std::vector<Job>& jobs) {
    if (is_awaited_as(job, jobs, "complete")) return false;
    const auto& test = job.health.test;
    const bool has_check = !test.empty() && test.front() != "NONE";
    return has_check || !job.ports.empty() || !job.expose.empty() || job.restart == "always" ||
           is_awaited_as(job, jobs, "healthy");
}

std::string replica_summary(const std::vector<Job>& jobs) {
    std::uint64_t healthy = 0;
    std::uint64_t exited = 0;
    std::uint64_t complete = 0;
    std::uint64_t all = 0;
    std::uint64_t in_batches = 0;
    for (const auto& job : jobs) {
        if (!job.trigger.empty()) continue;
        const auto well = count_well(job);
        all += job.replicas;
        if (has_batch_replicas(job)) {
            complete += well;
            in_batches += job.replicas;
            continue;
        }
        const auto completed = std::min(well, count_completed(job));
        healthy += well - completed;
        exited += completed;
    }
    if (all > 0 && in_batches == all) {
        return fmt::format("{} of {} complete", complete, counted(all, "replica"));
    }
    auto out = fmt::format("{} of {} healthy", healthy, counted(all, "replica"));
    if (complete > 0) out += fmt::format(", {} complete", complete);
    if (exited > 0) out += fmt::format(", {} exited", exited);
    return out;
}

std::string rerun_hint(const Job& job) {
    if (has_only_exited_replicas(job)) {
        return fmt::format(
            "{0} is a one-off job that has exited; to run it again: shoal restart {0}", job.name);
    }
    return fmt::format(
        "some replicas of {0} have exited or failed, and are not started again while others run; "
        "to replace all of them in a rolling update: shoal restart {0}",
        job.name);
}

void warn_of_stopped_companions(Context& context, const std::vector<Job>& jobs) {
    for (const auto& job : jobs) {
        const auto slot = std::ranges::find_if(job.slots, [](const api::Slot& one) {
            return has_exited(one) && one.detail.code.cause == Cause::CompanionStopped;
        });
        if (slot == job.slots.end()) continue;
        warn(context, fmt::format("{} {}; the other containers of a replica are stopped when its "
                                  "main one exits, so keep that running until they are done",
                                  job.name, slot->detail.text));
    }
}

}  // namespace shoal::cli
