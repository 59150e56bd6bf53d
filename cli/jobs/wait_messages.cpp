#include "cli/jobs/wait_messages.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/jobs/last_words.h"
#include "cli/jobs/progress.h"
#include "cli/jobs/release.h"
#include "cli/jobs/replicas.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

std::string repeated_failure(const api::Slot& slot) {
    if (slot.detail.code.cause == Cause::ImageUnavailable) return " cannot get its image";
    if (slot.detail.code.cause != Cause::PortInUse) {
        return " keeps crashing";
    }
    return " cannot start on " + slot.node +
           ", where its port is in use; it moves if another node can run it";
}

// An older agent reports no state of a release for any job, and keeps no history.
std::string rollback_advice(const Job& any_job, const std::string& name, Ending ending) {
    if (!release_state(any_job).empty()) return "'shoal rollback " + name + "'";
    return fmt::format("'shoal {}' with the previous file",
                       ending == Ending::Project ? "up" : "job apply");
}

// A hook job has no history, so its service is rolled back.
std::string job_to_roll_back(const std::vector<Job>& jobs, const std::string& name) {
    for (const auto& job : jobs) {
        auto service = service_of_hook(job);
        if (!service.empty() && job.name == name) return service;
    }
    return name;
}

// The job serves, so the advice is never to remove it. Scaling down stops the highest replicas.
std::string hint_beside_healthy_replicas(const std::string& name, const Job& job) {
    auto hint = fmt::format(
        "shoal explain {}; shoal keeps trying, and the healthy replicas keep running", name);
    const auto rest = std::ranges::find_if_not(job.slots, is_well);
    if (is_global(job) || rest == job.slots.begin() || rest == job.slots.end() ||
        std::any_of(rest, job.slots.end(), is_well) || is_batch_replica(*rest)) {
        return hint;
    }
    return fmt::format("{}; to run only those: shoal scale {}={}", hint, name,
                       rest - job.slots.begin());
}

}  // namespace

std::vector<std::string> WaitMessages::names() const {
    std::vector<std::string> out;
    for (const auto& one : awaited_) {
        out.push_back(one.name);
    }
    return out;
}

std::string WaitMessages::wanted() const {
    std::vector<std::string> unfinished;
    for (std::size_t i = 0; i < ahead_.size(); ++i) {
        if (!std::ranges::all_of(ahead_[i].slots, is_well)) unfinished.push_back(awaited_[i].name);
    }
    const auto list = join(unfinished.empty() ? names() : unfinished, ", ");
    if (std::ranges::all_of(jobs_, has_batch_replicas)) return "complete " + list;
    return "get " + list + " healthy";
}

// The name of the first job with a replica that is not healthy.
const std::string& WaitMessages::lacking() const {
    for (std::size_t i = 0; i < ahead_.size(); ++i) {
        const auto& slots = ahead_[i].slots;
        if (!std::ranges::all_of(slots, is_well)) return awaited_[i].name;
    }
    return awaited_.front().name;
}

// The command that removes the jobs.
std::string WaitMessages::removal() const {
    if (ending_ != Ending::Project) return "shoal rm " + join(names(), " ");
    const auto& name = awaited_.front().name;
    return "shoal down -p " + name.substr(0, name.find('/'));
}

// The number of healthy replicas that an update has yet to replace.
std::uint64_t WaitMessages::still_serving() const {
    std::uint64_t count = 0;
    for (const auto& job : jobs_) {
        if (!service_of_hook(job).empty()) continue;
        for (const auto& slot : job.slots) {
            if (slot.outdated && slot.state == "healthy") ++count;
        }
    }
    return count;
}

std::string WaitMessages::hint() const {
    const auto& name = lacking();
    if (awaited_.front().restarted) return "shoal explain " + name + "; shoal keeps trying";
    for (std::size_t i = 0; i < ahead_.size(); ++i) {
        if (awaited_[i].name != name || count_well(ahead_[i]) == 0) continue;
        return hint_beside_healthy_replicas(name, ahead_[i]);
    }
    const auto is_update = [&](const Job& job) { return job.name == name && awaits_verdict(job); };
    if (!awaited_.front().any_version && std::ranges::any_of(jobs_, is_update)) {
        return fmt::format("shoal explain {0}; to roll back, run 'shoal rollback {0}'", name);
    }
    // `scale` and `start` did not create the job, so they do not suggest deleting it.
    return fmt::format("shoal explain {}; shoal keeps trying until you run '{}'", name,
                       awaited_.front().any_version ? "shoal stop " + name : removal());
}

// Adds a line for each replica of the job at `index` that is not healthy.
void WaitMessages::add_problems(std::size_t index, std::vector<std::string>& lines) const {
    const auto& name = awaited_[index].name;
    auto slots = ahead_[index].slots;
    std::erase_if(slots, is_well);
    // The waiting tasks of a large batch must not push its failures off the screen.
    constexpr std::size_t kPendingShownMax = 10;
    std::size_t pending = 0;
    const auto omitted = std::erase_if(slots, [&](const api::Slot& slot) {
        return slot.state == "pending" && ++pending > kPendingShownMax;
    });
    const auto why = [&](const api::Slot& slot) { return reasons_.sentence(name, slot); };
    for (const auto& line : progress_lines(name, slots, why)) {
        lines.push_back(line.name + " " + line.text);
    }
    if (omitted > 0) lines.push_back(fmt::format("and {} more pending", omitted));
}

// The previous version still serves, so the advice is to roll back and never to remove.
Failure WaitMessages::stuck_update(Exit exit, const std::string& headline,
                                   const std::string& command) const {
    std::vector<std::string> unfinished;
    std::vector<std::string> lines{headline};
    for (std::size_t i = 0; i < ahead_.size(); ++i) {
        const auto updated = count_well(ahead_[i]);
        const auto all = ahead_[i].replicas;
        if (updated >= all || !ahead_[i].trigger.empty()) continue;
        unfinished.push_back(awaited_[i].name);
        lines.push_back(fmt::format("{}: {} of {} updated", awaited_[i].name, updated,
                                    counted(all, "replica")));
        add_problems(i, lines);
    }
    const auto serving = still_serving();
    lines.push_back(fmt::format("{} of the previous version still {}", counted(serving, "replica"),
                                serving == 1 ? "serves" : "serve"));
    return {
        exit, "update " + join(unfinished, ", "), join(lines, "\n"),
        fmt::format("{}; to roll back, run {}", command,
                    rollback_advice(jobs_.front(), job_to_roll_back(jobs_, lacking()), ending_))};
}

// "web: 1 of 2 replicas healthy" and a line for each that is not.
std::string WaitMessages::state_of_things() const {
    std::vector<std::string> lines;
    for (std::size_t i = 0; i < ahead_.size(); ++i) {
        if (!ahead_[i].trigger.empty()) continue;
        lines.push_back(fmt::format("{}: {}", awaited_[i].name, replica_summary({ahead_[i]})));
        add_problems(i, lines);
    }
    return join(lines, "\n");
}

// Returns null if no replica has that name any more.
api::Slot WaitMessages::slot_named(const std::string& name) const {
    for (std::size_t i = 0; i < ahead_.size(); ++i) {
        for (const auto& slot : ahead_[i].slots) {
            if (slot_name(awaited_[i].name, slot) == name) return slot;
        }
    }
    return {};
}

Failure WaitMessages::crashing(Context& context, const std::string& name) const {
    const auto slot = slot_named(name);
    if (slot.detail.code.cause == Cause::CompanionFailed) {
        const auto arguments = log_arguments(name, slot);
        return {
            Exit::Unhealthy, wanted(),
            "a container of " + name + " has failed, and is not restarted\n" + state_of_things(),
            fmt::format("shoal logs {}; to run it again: shoal restart {}",
                        arguments == name ? name + " -c CONTAINER" : arguments, name)};
    }
    const bool once = (slot.restarts == 0 || is_batch_replica(slot)) && slot.state == "failed";
    const bool orderly = slot.detail.code.cause == Cause::Completed;
    const auto headline = name + (once      ? " has failed"
                                  : orderly ? " exits with status 0 and is restarted repeatedly"
                                            : repeated_failure(slot));
    const auto output =
        !slot.state.empty() ? last_words(context, replica_word(name).job, slot) : std::string{};
    if (still_serving() > 0) {
        return stuck_update(Exit::Unhealthy, "the update failed: " + headline + output,
                            "shoal logs " + log_arguments(name, slot));
    }
    auto more = fmt::format("shoal logs {}; {}", log_arguments(name, slot),
                            once ? "to clean up, run '" + removal() + "'" : hint());
    if (orderly) more += "\nto run a command once: shoal run --rm, or --restart on-failure";
    return {Exit::Unhealthy, wanted(), headline + output + "\n" + state_of_things(),
            std::move(more)};
}

Failure WaitMessages::not_settled(Exit exit, bool rolls_back) const {
    if (still_serving() == 0) return {exit, wanted(), state_of_things(), hint()};
    std::string headline =
        exit == Exit::Unhealthy ? "the update failed" : "the update has not finished";
    if (exit != Exit::Unhealthy && !rolls_back) headline += ", and continues in the background";
    return stuck_update(exit, headline, "shoal explain " + lacking());
}

std::string WaitMessages::interrupted() const {
    if (awaited_.front().restarted) return "stopped waiting; the restart continues";
    return fmt::format(
        "stopped waiting; {} continues in the background. To check: shoal ps {}. To remove: {}",
        join(names(), " "), lacking(), removal());
}

}  // namespace shoal::cli
