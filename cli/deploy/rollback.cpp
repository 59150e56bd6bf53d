// `shoal rollback NAME [--to N]`. The agent makes the plan and carries it out.
#include "cli/deploy/rollback.h"

#include "cli/deploy/data_plan.h"
#include "cli/deploy/history.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/gateway/route_wait.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/release_writes.h"

#include <fmt/format.h>

#include <memory>
#include <ostream>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct RollbackArguments {
    std::string name{};
    std::string to{};
    bool has_to = false;
    std::string message{};
    bool secrets = false;
    bool detach = false;
    bool dry_run = false;
    bool show_values = false;
};

using RollbackWrites = std::vector<Received<api::RollbackWrite>>;

std::string wanted_rollback(const std::string& subject) {
    return "roll back '" + subject_name(subject) + "'";
}

// "restore shop/web; remove shop/cache". Empty if the plan changes nothing.
std::string rollback_consequence(const api::RollbackPlan& plan) {
    std::vector<std::string> parts;
    for (const auto& job : plan.jobs) {
        if (job.action != "keep") parts.push_back(fmt::format("{} {}", job.action, job.name));
    }
    for (const auto& name : plan.secrets) {
        parts.push_back("restore secret " + name);
    }
    return join(parts, "; ");
}

std::string rollback_plan_text(const std::string& subject, const api::RollbackPlan& plan) {
    auto out = printable(fmt::format("{}, from release {} to release {}", subject_name(subject),
                                     plan.from, plan.to));
    out.append("\n").append(job_change_lines(plan.jobs));
    for (const auto& name : plan.secrets) {
        out.append("  restore secret ").append(printable(name)).append("\n");
    }
    return out;
}

void warn_of_removed_jobs(Context& context, const api::RollbackPlan& plan) {
    if (plan.removed.empty()) return;
    warn(context, fmt::format("jobs that were removed in or after release {} are not restored: {}",
                              plan.to, join(plan.removed, ", ")));
}

// Returns one answer for each job that was written.
Outcome<RollbackWrites> send_rollback(Context& context, const std::string& subject,
                                      const api::RollbackPlan& plan,
                                      const RollbackArguments& arguments, const std::string& id) {
    const api::ReleaseQuery query{
        .write = {.submission = id}, .user = releasing_user(context), .message = arguments.message};
    auto answers = send(context, api::kRollBack,
                        {.wanted = wanted_rollback(subject),
                         .name = subject,
                         .query = query,
                         .body = {.to = plan.to, .secrets = arguments.secrets}});
    if (answers) warn_of(context, column(*answers, &api::RollbackWrite::written));
    return answers;
}

// A job has no answer if an earlier attempt of the request has restored it.
std::vector<Awaited> restored_jobs(const api::RollbackPlan& plan, const RollbackWrites& answers) {
    std::vector<Awaited> out;
    for (const auto& job : plan.jobs) {
        if (job.action != "restore") continue;
        Awaited awaited{.name = job.name};
        for (const auto& answer : answers) {
            if (answer.name == awaited.name) awaited.generation = answer.written.generation;
        }
        out.push_back(std::move(awaited));
    }
    return out;
}

View rollback_result(const RollbackWrites& answers) {
    View out{json_of(answers), column(answers, &api::RollbackWrite::name), {}, {}};
    for (const auto& answer : answers) {
        const char* other = answer.action == "stop" ? "stopped" : "removed";
        out.text +=
            fmt::format("job '{}' {}: {}\n", printable(answer.name),
                        answer.action == "restore" ? "restored" : other, written(answer.written));
    }
    return out;
}

// Nothing if the agent has written the rollback job by job.
std::optional<RolloutId> rollout_of(Context& context, const std::string& subject,
                                    const std::string& id) {
    const RolloutId out{subject_name(subject), id};
    return subject.ends_with('/') && fetch_rollout(context, out) ? std::optional{out}
                                                                 : std::nullopt;
}

Outcome<Exit> apply_rollback(Context& context, const std::string& subject,
                             const api::RollbackPlan& plan, const RollbackArguments& arguments) {
    const auto id = context.world.draw_id();
    const auto answers = send_rollback(context, subject, plan, arguments, id);
    if (!answers) return failed(answers.error());
    const View result = rollback_result(*answers);
    const auto awaited = restored_jobs(plan, *answers);
    if (arguments.detach || awaited.empty()) {
        if (!arguments.detach) await_gateways(context, column(plan.jobs, &api::RollbackStep::name));
        print(result, context.flags.shape, context.world.out);
        return Exit::Ok;
    }
    if (context.talkative()) context.world.err << result.text << std::flush;
    const bool is_in_project = subject.find('/') != std::string::npos;
    auto settled =
        wait_until_settled(context, awaited, is_in_project ? Ending::Project : Ending::List,
                           rollout_of(context, subject, id));
    if (settled && *settled == Exit::Ok)
        await_gateways(context, column(plan.jobs, &api::RollbackStep::name));
    if (settled && *settled == Exit::Ok && context.talkative()) {
        context.world.out << printable(fmt::format("{} is rolled back to release {}",
                                                   subject_name(subject), plan.to))
                          << '\n';
    }
    return settled;
}

Outcome<Exit> rollback_command(Context& context, const RollbackArguments& arguments) {
    if (const auto good = check_release_message(arguments.message); !good) {
        return failed(good.error());
    }
    const auto subject = release_subject(context, arguments.name, "roll back");
    if (!subject) return failed(subject.error());
    const auto wanted = wanted_rollback(*subject);
    api::RollbackQuery query{.show_values = arguments.show_values, .secrets = arguments.secrets};
    if (arguments.has_to) query.to = arguments.to;
    const auto plan = context.client.call(api::kShowRollback, {wanted, *subject, query});
    if (!plan) return failed(plan.error());
    const auto text = rollback_plan_text(*subject, *plan);
    const auto changes = rollback_consequence(*plan);
    warn_of_removed_jobs(context, *plan);
    warn_of_rolled_back_data(context, *plan);
    if (arguments.dry_run) {
        print(View{plan->json,
                   column(plan->jobs, &api::RollbackStep::name),
                   text + "dry run: nothing was written\n",
                   {}},
              context.flags.shape, context.world.out);
        return Exit::Ok;
    }
    if (context.talkative()) context.world.err << text << std::flush;
    if (changes.empty()) {
        return failed({Exit::Conflict, wanted,
                       "a rollback to release " + plan->to + " would change nothing",
                       "choose a release with --to; to list them: shoal history --releases " +
                           subject_name(*subject)});
    }
    const auto sure = confirm(context, wanted, changes);
    if (!sure) return failed(sure.error());
    return apply_rollback(context, *subject, *plan, arguments);
}

// Returns a sentence that says what was done.
Outcome<std::string> undo_release(Context& context, const std::string& subject,
                                  const std::string& release_id) {
    const auto plan = context.client.call(api::kShowRollback, {wanted_rollback(subject), subject});
    if (!plan) return failed(plan.error());
    if (plan->from_id != release_id) {
        return std::string{"nothing was rolled back: the newest release is not from this command"};
    }
    if (context.talkative()) context.world.err << rollback_plan_text(subject, *plan) << std::flush;
    if (rollback_consequence(*plan).empty()) return std::string{"there is nothing to roll back"};
    const auto id = context.world.draw_id();
    const auto answers = send_rollback(context, subject, *plan, {}, id);
    if (!answers) return failed(answers.error());
    const auto awaited = restored_jobs(*plan, *answers);
    auto settled = Outcome<bool>{true};
    if (!awaited.empty()) {
        settled = is_recovery_complete(wait_until_settled(context, awaited, Ending::Recovery,
                                                          rollout_of(context, subject, id)));
    }
    if (!settled) return failed(settled.error());
    return fmt::format("project {} {} back to release {}", subject_name(subject),
                       *settled ? "was rolled" : "is still rolling", plan->to);
}

// The cluster has restored the earlier versions. A rollback to them clears the failure of the jobs,
// and appears in the history. Returns the target, or an empty string if it is not known.
std::string confirm_rollback(Context& context, const RolloutId& rollout) {
    const auto subject = rollout.project + "/";
    const auto plan = context.client.call(api::kShowRollback, {wanted_rollback(subject), subject});
    if (!plan || plan->from_id != rollout.id) return {};
    if (context.talkative()) context.world.err << rollback_plan_text(subject, *plan) << std::flush;
    const auto sent = send_rollback(context, subject, *plan, {}, context.world.draw_id());
    if (!sent) warn(context, "the rollback is not in the history: " + sent.error().happened);
    return " to release " + plan->to;
}

}  // namespace

Failure recover_project(Context& context, const RolloutId& rollout, bool is_asked,
                        Failure failure) {
    const bool ends_it = is_asked && !has_timed_out(failure);
    const auto ended = ends_it ? end_rollout(context, rollout) : fetch_rollout(context, rollout);
    if (!ended) {
        if (is_asked) {
            failure.happened +=
                "\nthe outcome of the release is unknown: " + ended.error().happened;
        }
        return failure;
    }
    if (ended->state != "rolled-back") {
        // The cluster does not judge the gateway, nor the services that the release has left alone.
        if (ends_it)
            return roll_back_project(context, rollout.project, rollout.id, std::move(failure));
        failure.happened += describe_open_rollout(rollout.project, *ended);
    }
    const auto recovered = is_recovery_complete(wait_for_recovery(context, *ended));
    if (ended->state != "rolled-back") return failure;
    failure.hint = fmt::format("shoal history {0}; shoal logs {0}", rollout.project);
    if (!recovered) {
        failure.happened += "\nthe rollback failed: " + recovered.error().happened;
        return failure;
    }
    // Recording the rollback would also restore the paused jobs, and remove the added guards.
    const auto target = ended->by_default ? "" : confirm_rollback(context, rollout);
    await_gateways(context, column(ended->jobs, &api::RolloutJob::name));
    failure.happened += fmt::format("\nproject {} {} back{}{}", rollout.project,
                                    *recovered ? "was rolled" : "is still rolling", target,
                                    describe_paused_jobs(rollout.project, *ended));
    return failure;
}

Failure roll_back_project(Context& context, const std::string& project,
                          const std::string& release_id, Failure failure) {
    const auto undone = undo_release(context, project + "/", release_id);
    failure.happened.append("\n").append(
        undone ? *undone : "the rollback failed: " + undone.error().happened);
    failure.hint = fmt::format("shoal history {0}; shoal logs {0}", project);
    return failure;
}

void add_rollback_command(Program& program) {
    auto arguments = std::make_shared<RollbackArguments>();
    auto command = program.command(
        program.root(), "rollback", "return a job or a project to an earlier release",
        [arguments](Context& context) { return rollback_command(context, *arguments); },
        {.acks = true, .objects = Objects::Jobs});
    command.add_option("NAME", arguments->name, "job or project").required();
    command
        .add_option("--to", arguments->to,
                    "number of the release (default: the previous one that did not fail)")
        .type_name("RELEASE")
        .when_given([raw = arguments.get()] { raw->has_to = true; });
    command.add_option("-m,--message", arguments->message, "describe the rollback in the history")
        .type_name("TEXT");
    command.add_flag("--secrets", arguments->secrets,
                     "also restore the secrets that the previous release had");
    command.add_flag("-d,--detach", arguments->detach, "do not wait until the jobs are healthy");
    command.add_flag("--dry-run", arguments->dry_run, "print the plan, and write nothing");
    command.add_flag(
        "--show-values", arguments->show_values,
        "show changed variables, labels, commands and file details in the plan; never secrets");
}

}  // namespace shoal::cli
