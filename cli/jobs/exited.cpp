#include "cli/jobs/exited.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace shoal::cli {
namespace {

bool is_awaited_as(const Json& job, const std::vector<Json>& jobs, const char* condition) {
    for (const auto& other : jobs) {
        for (const auto& after : items_at(other, "after")) {
            const bool names_it = text_at(after, "job") == text_at(job, "name");
            if (names_it && text_at(after, "condition") == condition) return true;
        }
    }
    return false;
}

// The replicas of the job's current version that have exited with status 0.
std::uint64_t count_completed(const Json& job) {
    std::uint64_t count = 0;
    for (const auto& slot : items_at(job, "slots")) {
        const auto state = is_set(slot, "outdated") ? text_at(member(slot, "successor"), "state")
                                                    : text_at(slot, "state");
        if (state == "complete") ++count;
    }
    return count;
}

}  // namespace

bool has_exited(const Json& slot) {
    const auto state = text_at(slot, "state");
    return !is_set(slot, "outdated") && (state == "complete" || state == "failed");
}

bool has_exited_replicas(const Json& job) {
    if (job.contains("trigger") || has_batch_replicas(job)) return false;
    const auto& slots = items_at(job, "slots");
    return count_at(job, "replicas") > 0 && std::any_of(slots.begin(), slots.end(), has_exited);
}

bool has_only_exited_replicas(const Json& job) {
    const auto& slots = items_at(job, "slots");
    return has_exited_replicas(job) && std::all_of(slots.begin(), slots.end(), has_exited);
}

bool is_completed_dependency(const Json& job, const std::vector<Json>& jobs) {
    return count_completed(job) >= count_at(job, "replicas") &&
           is_awaited_as(job, jobs, "complete");
}

bool is_server_job(const Json& job, const std::vector<Json>& jobs) {
    if (is_awaited_as(job, jobs, "complete")) return false;
    const auto test = texts_at(member(job, "health"), "test");
    const bool has_check = !test.empty() && test.front() != "NONE";
    return has_check || !items_at(job, "ports").empty() || !items_at(job, "expose").empty() ||
           text_at(job, "restart") == "always" || is_awaited_as(job, jobs, "healthy");
}

std::string replica_summary(const std::vector<Json>& jobs) {
    std::uint64_t healthy = 0;
    std::uint64_t exited = 0;
    std::uint64_t complete = 0;
    std::uint64_t all = 0;
    std::uint64_t in_batches = 0;
    for (const auto& job : jobs) {
        if (job.contains("trigger")) continue;
        const auto well = count_well(job);
        all += count_at(job, "replicas");
        if (has_batch_replicas(job)) {
            complete += well;
            in_batches += count_at(job, "replicas");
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

std::string rerun_hint(const Json& job) {
    const auto name = text_at(job, "name");
    if (has_only_exited_replicas(job)) {
        return fmt::format(
            "{0} is a one-off job that has exited; to run it again: shoal restart {0}", name);
    }
    return fmt::format(
        "some replicas of {0} have exited or failed, and are not started again while others run; "
        "to replace all of them in a rolling update: shoal restart {0}",
        name);
}

}  // namespace shoal::cli
