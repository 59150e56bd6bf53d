#include "cli/deploy/up_release.h"

#include "cli/deploy/data_plan.h"
#include "cli/deploy/project_release.h"
#include "cli/deploy/protection_notes.h"
#include "cli/deploy/rollback.h"
#include "cli/deploy/up_summary.h"
#include "cli/gateway/deployed_routes.h"
#include "cli/gateway/route_wait.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/release.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"

#include <algorithm>

namespace shoal::cli {
namespace {

// Reports what was written, and waits for it unless `-d` was given.
Outcome<Exit> conclude_up(Context& context, const ComposeFile& file, const UpArguments& arguments,
                          const Done& done) {
    if (arguments.detach) {
        print(View{json_of(done.answers), done.names, done.text, {}}, context.flags.shape,
              context.world.out);
        return Exit::Ok;
    }
    if (context.talkative()) context.world.err << done.text << std::flush;
    auto settled = wait_until_settled(context, done.awaited, Ending::Project, done.rollout);
    if (settled && *settled == Exit::Ok) {
        const auto confirmed = confirm_hook_data(context, bringing_up(file), done.names);
        if (!confirmed) return failed(confirmed.error());
        settled = wait_for_routes(context, routed_jobs(file.project, done.names));
    }
    if (settled && *settled == Exit::Ok && context.talkative() && !done.names.empty()) {
        tell_where_it_is(context, file, arguments.words, done.names);
    }
    return settled;
}

void warn_of_unrecorded_message(Context& context, const UpArguments& arguments,
                                const std::vector<JobWrite>& answers) {
    const bool is_recorded =
        std::ranges::any_of(answers, [](const JobWrite& one) { return one.release.has_value(); });
    if (arguments.message.empty() || is_recorded) return;
    warn(context, "the message is not recorded, because the agent has made no new release");
}

Outcome<Exit> write_job_by_job(Context& context, const ComposeFile& file,
                               const UpArguments& arguments, const std::vector<Step>& steps,
                               const std::string& release_id) {
    auto ordered = steps;
    std::stable_partition(ordered.begin(), ordered.end(),
                          [&](const Step& step) { return hands_over_volume(step, steps); });
    const auto done = carry_out(context, ordered, {release_id, arguments.message});
    if (!done) return failed(done.error());
    remove_unused_route_secrets(context, file.project.name, steps);
    warn_of_unrecorded_message(context, arguments, done->answers);
    report_protection(context, file.project, steps, done->answers);
    return conclude_up(context, file, arguments, *done);
}

// A rollback cannot restore a removed job, so jobs are removed only after the release has passed.
Outcome<Exit> release_or_roll_back(Context& context, const ComposeFile& file,
                                   const UpArguments& arguments, const std::vector<Step>& steps) {
    std::vector<Step> writes;
    std::vector<Step> removals;
    for (const auto& step : steps) {
        if (!step.there.json.is_null() && release_state(step.there).empty()) {
            return failed({Exit::Conflict, bringing_up(file),
                           "--rollback: the agent runs an older shoal, which keeps no history",
                           "upgrade it, or leave out --rollback"});
        }
        (step.kind == Step::Kind::Remove ? removals : writes).push_back(step);
    }
    const auto stopped = stop_former_writers(context, steps);
    if (!stopped) return failed(stopped.error());
    const auto id = context.world.draw_id();
    auto released = write_job_by_job(context, file, arguments, writes, id);
    // A conflict includes a release that a user has paused.
    if (!released && released.error().exit != Exit::Conflict && !has_timed_out(released.error())) {
        auto failure = roll_back_project(context, file.project.name, id, released.error());
        const auto started = resume_former_writers(context, steps);
        return failed(started ? failure : started.error());
    }
    if (!released || *released != Exit::Ok) return released;
    const auto removed = carry_out(context, removals);
    if (!removed) return failed(removed.error());
    if (context.talkative()) context.world.err << removed->text << std::flush;
    return Exit::Ok;
}

// For a very large project, this command does the work of the cluster.
Outcome<Exit> release_from_here(Context& context, const ComposeFile& file,
                                const UpArguments& arguments, const std::vector<Step>& steps,
                                Failure reason) {
    if (arguments.has_deadline || (arguments.rollback && arguments.detach)) {
        reason.happened.insert(0, arguments.has_deadline ? "--deadline: " : "--rollback with -d: ");
        return failed(reason);
    }
    if (arguments.no_rollback) {
        reason.happened.insert(0, "--no-rollback: ");
        reason.hint = "set 'deploy.update_config.failure_action: pause' for the services";
        return failed(reason);
    }
    if (file.project.deadline_ms != 0)
        warn(context, "the deadline does not apply: " + reason.happened);
    if (context.talkative() && steps.size() > count_kept(steps) + 1) {
        context.world.err << "the jobs are written one by one: " << printable(reason.happened)
                          << '\n';
    }
    const auto stored = store_route_secrets(context, file.project);
    if (!stored) return failed(stored.error());
    if (arguments.rollback) return release_or_roll_back(context, file, arguments, steps);
    return write_job_by_job(context, file, arguments, steps, context.world.draw_id());
}

}  // namespace

std::string bringing_up(const ComposeFile& file) {
    return "bring up project '" + file.project.name + "'";
}

Outcome<Exit> release_steps(Context& context, const ComposeFile& file, const UpArguments& arguments,
                            const std::vector<Step>& steps) {
    const auto& project = file.project;
    WholeRelease release{project,
                         steps,
                         {context.world.draw_id(), arguments.message},
                         std::nullopt,
                         project.deadline_ms};
    if (arguments.rollback || arguments.no_rollback) release.rollback = arguments.rollback;
    if (arguments.rollback && release.deadline_ms == 0)
        release.deadline_ms = default_deadline_ms(context);
    const bool is_import = !arguments.import_release.empty();
    if (is_import) release.options.id = arguments.import_release;
    release.starts_here = is_import;
    const auto done = send_release(context, release);
    if (!done && (is_import || !needs_single_writes(done.error()))) return failed(done.error());
    if (!done) return release_from_here(context, file, arguments, steps, done.error());
    // The answer to a removal names no release, although it makes one.
    if (removed_jobs(steps).empty()) warn_of_unrecorded_message(context, arguments, done->answers);
    remove_unused_route_secrets(context, project.name, steps);
    report_protection(context, project, steps, done->answers);
    auto released = conclude_up(context, file, arguments, *done);
    // A conflict includes a release that a user has paused or superseded.
    if (released || released.error().exit == Exit::Conflict || !done->rollout) return released;
    return failed(recover_project(context, *done->rollout, arguments.rollback, released.error()));
}

Outcome<void> release_route_secrets(Context& context, const ComposeFile& file,
                                    const UpArguments& arguments) {
    warn_of_unrecorded_message(context, arguments, {});
    const auto has_none = [](const auto& service) { return service.route_secrets.empty(); };
    if (std::ranges::all_of(file.project.services, has_none)) return {};
    const auto done = send_release(context, {file.project, {}, {context.world.draw_id()}});
    if (done) return {};
    if (needs_single_writes(done.error())) return store_route_secrets(context, file.project);
    return failed(done.error());
}

}  // namespace shoal::cli
