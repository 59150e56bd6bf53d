// The state of releases, and the commands `shoal pause`, `shoal resume` and `shoal promote`.
#include "cli/jobs/release.h"

#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/jobs/last_words.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/settling.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <ostream>
#include <utility>

namespace shoal::cli {
namespace {

struct ReleaseArguments {
    std::vector<std::string> names{};
    bool detach = false;
};

struct ReleaseWrites {
    std::vector<JobWrite> answers{};
    std::vector<std::string> names{};
    std::string text{};
};

bool can_be_paused(const Job& job) {
    return release_state(job) == "rolling" || release_state(job) == "paused" || has_canaries(job);
}

bool can_be_resumed(const Job& job) {
    return release_state(job) == "paused" || has_failed_release(job);
}

// Returns those of the named jobs whose release the command applies to.
Outcome<std::vector<std::string>> releases_to_change(Context& context,
                                                     const std::vector<std::string>& words,
                                                     const std::string& verb,
                                                     bool (*applies)(const Job&)) {
    const auto names = jobs_to_change(context, words, verb);
    if (!names) return failed(names.error());
    std::vector<std::string> out;
    for (const auto& name : *names) {
        const auto wanted = fmt::format("{} the release of '{}'", verb, name);
        const auto job = fetch_job(context.client, name, wanted);
        if (!job) return failed(job.error());
        if (release_state(*job).empty()) {
            return failed(
                {Exit::Conflict, wanted,
                 fmt::format("the agent runs an older shoal, which cannot {} a release", verb),
                 "upgrade it; to stop or start replicas: shoal stop, shoal start"});
        }
        if (applies(*job)) out.push_back(name);
    }
    return out;
}

Outcome<ReleaseWrites> write_releases(Context& context, const std::vector<std::string>& names,
                                      const std::string& verb, const api::JobAction& action) {
    ReleaseWrites out;
    for (const auto& name : names) {
        const auto wanted = fmt::format("{} the release of '{}'", verb, name);
        auto answer = send_job_write(context, request_for(action, {wanted, name}));
        if (!answer) {
            context.world.err << out.text;
            return failed(answer.error());
        }
        out.text += fmt::format("release of '{}' {}d: {}\n", printable(name), verb,
                                written(answer->written));
        out.names.push_back(name);
        out.answers.push_back(std::move(*answer));
    }
    warn_of(context, column(out.answers, &JobWrite::written));
    return out;
}

Outcome<Exit> pause_releases(Context& context, const ReleaseArguments& arguments) {
    const auto typed = join(arguments.names, " ");
    const auto names = releases_to_change(context, arguments.names, "pause", can_be_paused);
    if (!names) return failed(names.error());
    if (names->empty()) {
        return failed({Exit::Conflict, "pause " + typed,
                       "no release is under way; 'pause' holds a release and does not freeze "
                       "containers",
                       "to stop the replicas: shoal stop " + typed});
    }
    auto done = write_releases(context, *names, "pause", api::kPauseJob);
    if (!done) return failed(done.error());
    done->text +=
        fmt::format("the replicas keep running; to continue: shoal resume {}\n", printable(typed));
    print(View{json_of(done->answers), done->names, done->text, {}}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

// Resumes or promotes the releases, and waits for them unless `-d` was given.
Outcome<Exit> continue_releases(Context& context, const ReleaseArguments& arguments,
                                const std::vector<std::string>& names, const std::string& verb,
                                const api::JobAction& action) {
    const auto current = require_current_hooks(context, verb + " " + join(names, " "), names);
    if (!current) return failed(current.error());
    const auto done = write_releases(context, names, verb, action);
    if (!done) return failed(done.error());
    if (arguments.detach) {
        print(View{json_of(done->answers), done->names, done->text, {}}, context.flags.shape,
              context.world.out);
        return Exit::Ok;
    }
    if (context.talkative()) context.world.err << done->text << std::flush;
    std::vector<Awaited> awaited;
    for (std::size_t i = 0; i < done->names.size(); ++i) {
        awaited.push_back({done->names[i], done->answers[i].written.generation});
    }
    return wait_until_settled(context, awaited, Ending::List);
}

Outcome<Exit> resume_releases(Context& context, const ReleaseArguments& arguments) {
    const auto typed = join(arguments.names, " ");
    const auto names = releases_to_change(context, arguments.names, "resume", can_be_resumed);
    if (!names) return failed(names.error());
    if (names->empty()) {
        return failed({Exit::Conflict, "resume " + typed, "no release is paused or has failed",
                       "to start stopped replicas: shoal start " + typed});
    }
    return continue_releases(context, arguments, *names, "resume", api::kResumeJob);
}

Outcome<Exit> promote_releases(Context& context, const ReleaseArguments& arguments) {
    const auto names = releases_to_change(context, arguments.names, "promote", has_canaries);
    if (!names) return failed(names.error());
    if (names->empty()) {
        return failed({Exit::Conflict, "promote " + join(arguments.names, " "),
                       "no release has canaries to promote",
                       "'shoal ls' shows the state of each release"});
    }
    return continue_releases(context, arguments, *names, "promote", api::kPromoteJob);
}

bool has_new_image_on_data(const Job& job) {
    const auto is_written = [](const api::JobMount& mount) {
        return mount.type != "tmpfs" && !mount.read_only;
    };
    return job.before && job.before->image != job.image &&
           std::ranges::any_of(job.mounts, is_written);
}

}  // namespace

std::string release_state(const Job& job) {
    return or_empty(job.release).state;
}

bool has_failed_release(const Job& job) {
    const auto state = release_state(job);
    return state == "failed" || state == "rolled-back";
}

bool awaits_verdict(const Job& job) {
    return or_empty(job.release).awaits_verdict;
}

bool fails_on_crashes(const Job& job) {
    return awaits_verdict(job) && job.update.failure_action != "continue";
}

bool is_rolling_back(const Job& job) {
    return release_state(job) == "rolled-back" &&
           std::ranges::any_of(
               job.slots, [](const api::Slot& slot) { return slot.outdated || !is_well(slot); });
}

Cell release_cell(const api::ReleaseLine& release) {
    if (release.state == "current") return {};
    const bool has_failed = release.state == "failed" || release.state == "rolled-back";
    return {release.summary.text, has_failed ? Tone::Bad : Tone::Warning};
}

std::chrono::milliseconds configured_wait(const std::vector<Job>& jobs) {
    constexpr std::uint64_t kLongest = std::uint64_t{365} * 24 * 3'600'000;
    std::uint64_t sum = 0;  // Jobs that depend on each other are released one after another.
    for (const auto& job : jobs) {
        sum += std::min(or_empty(job.release).wait_ms, kLongest);
    }
    return std::chrono::milliseconds{static_cast<std::int64_t>(std::min(sum, kLongest))};
}

Job with_any_version(Job job) {
    const auto state = release_state(job);
    if (state != "paused" && state != "failed" && state != "canary") return job;
    job.release.reset();
    for (auto& slot : job.slots) {
        slot.outdated = false;
    }
    return job;
}

bool has_canaries(const Job& job) {
    return job.release && job.release->canary;
}

Job with_canaries_only(Job job) {
    if (!has_canaries(job)) return job;
    auto& release = *job.release;
    std::erase_if(job.slots,
                  [&](const api::Slot& slot) { return slot.index >= release.canary->wanted; });
    job.replicas = release.wanted = release.canary->wanted;
    release.healthy = std::min(release.canary->wanted, release.healthy);
    release.awaits_verdict = release.canary->ready < release.canary->wanted;
    return job;
}

void print_canary_hints(Context& context, const std::vector<Job>& jobs) {
    for (const auto& job : jobs) {
        if (!context.talkative() || !has_canaries(job)) continue;
        context.world.err << fmt::format(
            "{0}: {1}; to continue: shoal promote {0}; to go back: shoal rollback {0}\n",
            printable(job.name), printable(or_empty(job.release).summary.text));
    }
}

std::string paused_hint(const Job& job) {
    if (release_state(job) != "paused") return {};
    return fmt::format("{0}: {1}; to continue: shoal resume {0}", job.name,
                       or_empty(job.release).summary.text);
}

Failure release_failure(Context& context, const Job& job) {
    const auto& name = job.name;
    const auto& release = or_empty(job.release);
    if (!has_failed_release(job)) {
        return {Exit::Conflict, "update " + name,
                fmt::format("{}: {}, and the replicas keep running", name, release.summary.text),
                "shoal resume " + name};
    }
    const auto& failure = or_empty(release.failure);
    const api::Slot replica{
        {.node = failure.node, .epoch = failure.epoch, .detail = failure.reason}, failure.index};
    const auto good = or_empty(job.before).release;
    const bool is_paused = release_state(job) == "failed";
    auto outcome = fmt::format("rolled back to release {}", good);
    if (is_paused) outcome = "the update is paused";
    if (is_paused && has_new_image_on_data(job))
        outcome += ", and its new image may have changed its data";
    if (is_rolling_back(job)) outcome = fmt::format("still rolling back to release {}", good);
    if (!release.removed_guards.empty())
        outcome += ", without the " + join(release.removed_guards, ", ");
    auto hint = fmt::format("shoal logs {}; to try again, run 'shoal resume {}'",
                            log_arguments(name, replica), name);
    if (!failure.hook.empty())
        hint = fmt::format("shoal logs {}; to try again, run 'shoal up'", failure.hook);
    // A failed restart has made no release, so a rollback would leave the good one.
    if (is_paused && good != release.number)
        hint += fmt::format("; to roll back, run 'shoal rollback {}'", name);
    // The container of a failed reload keeps running, and its log says nothing about the failure.
    const auto log =
        failure.reason.code.cause != Cause::ReloadFailed
            ? last_words_of_epoch(context, failure.hook.empty() ? name : failure.hook, replica)
            : std::string{};
    return {Exit::Unhealthy, "update " + name,
            fmt::format("{0}: {1}{2}\n{0}: {3}; {4} of {5} healthy", name, failure.reason.text, log,
                        outcome, job.healthy, job.replicas),
            std::move(hint)};
}

void add_release_commands(Program& program) {
    auto arguments = std::make_shared<ReleaseArguments>();
    auto pausing = program.command(
        program.root(), "pause", "pause the release that is under way; the replicas keep running",
        [arguments](Context& context) { return pause_releases(context, *arguments); },
        {.acks = true, .objects = Objects::Jobs});
    pausing.add_option("NAME", arguments->names, "job or project").required();

    auto resuming = program.command(
        program.root(), "resume", "resume a paused release, or try a failed one again",
        [arguments](Context& context) { return resume_releases(context, *arguments); },
        {.acks = true, .objects = Objects::Jobs});
    resuming.add_option("NAME", arguments->names, "job or project").required();
    resuming.add_flag("-d,--detach", arguments->detach, "do not wait for the release");

    auto promoting = program.command(
        program.root(), "promote", "promote the canaries of a release, and replace all replicas",
        [arguments](Context& context) { return promote_releases(context, *arguments); },
        {.acks = true, .objects = Objects::Jobs});
    promoting.add_option("NAME", arguments->names, "job or project").required();
    promoting.add_flag("-d,--detach", arguments->detach, "do not wait for the release");
}

}  // namespace shoal::cli
