#include "cli/jobs/rollout.h"

#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/jobs/last_words.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/release_writes.h"
#include "node/base/cause.h"
#include "node/job/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace shoal::cli {
namespace {

// This covers the loss of the node that judges the release.
constexpr std::chrono::seconds kOutcomeWait{60};
constexpr std::chrono::milliseconds kOutcomePoll{100};

bool is_under_way(const api::Rollout& rollout) {
    return rollout.state == "rolling" || rollout.state == "held";
}

Cause cause_of_failure(const api::Rollout& rollout) {
    return or_empty(rollout.failure).reason.code.cause;
}

Outcome<Exit> abort_command(Context& context, const std::string& project) {
    const auto wanted = "abort the release of '" + project + "'";
    if (!job::is_name(project)) {
        return failed({Exit::Usage, wanted, "expected the name of a project", "shoal ls"});
    }
    if (const auto slash = project.find('/'); slash != std::string::npos) {
        return failed({Exit::Usage, wanted, "a release belongs to a project, not to one service",
                       "shoal abort " + project.substr(0, slash)});
    }
    const Failure too_late{Exit::Conflict, wanted, "no release is under way",
                           "to undo the last one: shoal rollback " + project};
    const auto found = fetch_rollout(context, {project});
    if (!found && found.error().code == "not-found") {
        return failed({Exit::Failed, wanted, "no project of this name has a release",
                       "for the names of the projects: shoal ls"});
    }
    if (!found) return failed(found.error());
    if (!is_under_way(*found)) return failed(too_late);
    const auto ended = end_rollout(context, {project, found->id});
    if (!ended) return failed(ended.error());
    if (ended->state != "failed" && ended->state != "rolled-back") return failed(too_late);
    auto recovered = wait_for_recovery(context, *ended);
    if (!recovered || *recovered != Exit::Ok) return recovered;
    const auto rest = ended->rollback ? " and rolled back" + describe_paused_jobs(project, *ended)
                                      : "; to undo what it has changed: shoal rollback " + project;
    print(View{Json(api::write_json(*ended)),
               {project},
               fmt::format("release {} of {} is aborted{}\n", ended->number, project, rest),
               {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

Outcome<api::Rollout> fetch_rollout(Context& context, const RolloutId& rollout) {
    const auto answer = context.client.call(
        request_for(api::kShowRollout, {.wanted = "follow the release of '" + rollout.project + "'",
                                        .name = rollout.project + "/",
                                        .query = {rollout.id}}));
    if (!answer) return failed(answer.error());
    return api::read_response<api::Rollout>(answer->body);
}

bool has_broken_off(const api::Rollout& rollout) {
    const Cause cause = cause_of_failure(rollout);
    return rollout.state == "superseded" || rollout.state == "rolled-back" ||
           (rollout.state == "failed" && rollout.decisive) || cause == Cause::DeadlineExceeded ||
           cause == Cause::Aborted ||
           std::ranges::count(rollout.jobs, "rolled-back", &api::RolloutJob::state) != 0;
}

Failure rollout_failure(Context& context, const std::string& project, const api::Rollout& rollout,
                        Exit if_late) {
    const auto& failure = or_empty(rollout.failure);
    Failure out{Exit::Unhealthy, "release project '" + project + "'", failure.reason.text,
                fmt::format("shoal history {0}; shoal logs {0}", project)};
    if (rollout.state == "superseded") {
        out.exit = Exit::Conflict;
        out.happened = fmt::format("release {} is superseded: another command has changed its jobs",
                                   rollout.number);
    } else if (rollout.rollback && !rollout.by_default &&
               cause_of_failure(rollout) == Cause::DeadlineExceeded) {
        out.exit = if_late;
    } else if (failure.epoch != 0 && cause_of_failure(rollout) != Cause::ReloadFailed) {
        const api::Slot replica{
            {.node = failure.node, .epoch = failure.epoch, .detail = failure.reason},
            failure.index};
        out.happened += last_words_of_epoch(
            context, failure.hook.empty() ? rollout.job : failure.hook, replica);
    }
    return out;
}

Outcome<api::Rollout> end_rollout(Context& context, const RolloutId& rollout) {
    auto found = fetch_rollout(context, rollout);
    if (!found || !is_under_way(*found)) return found;
    const auto wanted = "abort the release of '" + rollout.project + "'";
    const auto sent =
        write(context, api::kAbortRelease,
              {.wanted = wanted, .name = rollout.project + "/", .query = {.id = rollout.id}});
    if (!sent && sent.error().exit != Exit::Conflict) return failed(sent.error());
    const auto deadline = context.world.now() + kOutcomeWait;
    while (context.world.now() < deadline && context.world.pause(kOutcomePoll)) {
        found = fetch_rollout(context, rollout);
        if (!found || !is_under_way(*found)) return found;
    }
    return failed({Exit::TimedOut, wanted,
                   "the abort is stored, but the cluster has not confirmed it yet",
                   "shoal history " + rollout.project});
}

Outcome<Exit> wait_for_recovery(Context& context, const api::Rollout& rollout) {
    if (!rollout.removed_guards.empty())
        warn(context, "the rollback has removed the " + join(rollout.removed_guards, ", "));
    std::vector<Awaited> awaited;
    for (const auto& one : rollout.jobs) {
        if (one.state != "rolled-back" || one.action == "create") continue;
        awaited.push_back({.name = one.name, .is_restored = true});
    }
    if (awaited.empty()) return Exit::Ok;
    if (context.talkative()) {
        context.world.err << printable(fmt::format("release {} has failed; rolling back {}",
                                                   rollout.number,
                                                   join(column(awaited, &Awaited::name), ", ")))
                          << '\n';
    }
    return wait_until_settled(context, awaited, Ending::Recovery);
}

std::string describe_open_rollout(const std::string& project, const api::Rollout& rollout) {
    if (rollout.state != "rolling" || !rollout.rollback) return {};
    const auto limit = rollout.deadline_ms == 0 ? ""
                                                : fmt::format(" or makes no progress for {} s",
                                                              rollout.deadline_ms / 1000);
    return fmt::format(
        "\nrelease {} continues, and is rolled back if it fails{}; to do that now: shoal abort {}",
        rollout.number, limit, project);
}

std::string describe_paused_jobs(const std::string& project, const api::Rollout& rollout) {
    if (rollout.paused.empty()) return {};
    return fmt::format(
        ", except {}: a service keeps its new version if a new image may have changed its data, "
        "or if it has never worked; to roll back anyway: shoal rollback {}",
        join(rollout.paused, ", "), project);
}

Outcome<bool> is_recovery_complete(const Outcome<Exit>& waited) {
    if (waited) return *waited == Exit::Ok;
    if (waited.error().exit == Exit::TimedOut) return false;
    return failed(waited.error());
}

void add_abort_command(Program& program) {
    auto project = std::make_shared<std::string>();
    program
        .command(program.root(), "abort",
                 "make the release of a project fail now, which usually rolls it back",
                 [project](Context& context) { return abort_command(context, *project); },
                 {.acks = true, .objects = Objects::Jobs})
        .add_option("PROJECT", *project, "name of the project")
        .required();
}

}  // namespace shoal::cli
