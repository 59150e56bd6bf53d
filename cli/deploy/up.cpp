// `shoal up [FILE] [SERVICE...]`: a Compose file's services become jobs, those that left the file
// go, and all of them are waited for.
//
// Each job carries its project as a label, so nothing but the cluster has to remember what a
// project is made of, and any machine may continue what another began.
#include "cli/data/host_folders.h"
#include "cli/deploy/build.h"
#include "cli/deploy/canary_flags.h"
#include "cli/deploy/docker_guard.h"
#include "cli/deploy/dry_run.h"
#include "cli/deploy/history.h"
#include "cli/deploy/older_nodes.h"
#include "cli/deploy/project_release.h"
#include "cli/deploy/project_selection.h"
#include "cli/deploy/project_tree.h"
#include "cli/deploy/project_ttl.h"
#include "cli/deploy/project_warnings.h"
#include "cli/deploy/project_writes.h"
#include "cli/deploy/schedules.h"
#include "cli/deploy/up_plan.h"
#include "cli/deploy/up_release.h"
#include "cli/deploy/up_summary.h"
#include "cli/frame/commands.h"
#include "cli/gateway/deployed_routes.h"
#include "cli/gateway/route_wait.h"
#include "cli/input/project_priority.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/compose_place.h"
#include "cli/jobs/project_plan.h"
#include "cli/jobs/refused_keys.h"
#include "cli/jobs/scale.h"
#include "cli/jobs/settling.h"
#include "cli/nodes/docker_import.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace shoal::cli {
namespace {

// Nothing of the file is new to the cluster. True if there is nothing to wait for either.
bool is_done(Context& context, const std::vector<Step>& steps) {
    return std::all_of(steps.begin(), steps.end(), [&](const Step& step) {
        return is_settled(step.there, context.world.wall());
    });
}

// Unchanged manifests add ports and their names to the `services` that shoal 0.3.0 has stored.
bool only_adds_service_ports(const Step& step) {
    if (step.differences.size() != 1 || step.differences.front().field != "services") return false;
    const auto& change = step.differences.front();
    if (change.replaces_containers || change.before.size() != change.after.size()) return false;
    const auto patch = nlohmann::json::diff(change.before, change.after);
    return std::all_of(patch.begin(), patch.end(),
                       [](const auto& one) { return one.at("op") == "add"; });
}

bool only_states_inheritance(const api::FieldChange& change, const Job& stored) {
    if (!change.field.starts_with("routes.") || !change.before.is_object() ||
        !change.after.is_object())
        return false;
    auto without = change.after;
    for (const std::string guard : {"auth", "allow"}) {
        without.erase(guard + "_off");
        if (!std::ranges::contains(stored.open_access, guard, &api::OpenAccess::kind)) continue;
        without.erase(guard);
        if (change.before.contains(guard)) without[guard] = change.before.at(guard);
    }
    return without == change.before;
}

// Earlier releases did not store these settings, so an unchanged file adds them once.
bool only_states_known_settings(const Step& step) {
    const auto states_one = [&](const api::FieldChange& change) {
        if (change.field == "separate_volumes" || change.field == "backup.disabled" ||
            change.field == "defaults")
            return true;
        if (only_states_inheritance(change, step.there)) return true;
        return change.field.ends_with("process.oom_score_adj") && !change.replaces_containers &&
               change.after == 0;
    };
    return !step.differences.empty() && std::ranges::all_of(step.differences, states_one);
}

// What runs is replaced or ended; what is created takes nothing from anybody.
bool ends_something(const std::vector<Step>& steps) {
    return std::ranges::any_of(steps, [](const Step& step) {
        const bool changes = step.kind == Step::Kind::Change || step.kind == Step::Kind::Remove;
        return changes && !only_adds_service_ports(step) && !only_states_known_settings(step) &&
               (is_global(step.there) || step.there.replicas > 0);
    });
}

Outcome<void> apply_deadline_flag(compose::Project& project, const std::string& flag) {
    const auto deadline = parse_duration(flag);
    if (!deadline || *deadline < std::chrono::seconds{1} ||
        deadline->count() > job::kReleaseSpanMax) {
        return failed({Exit::Usage,
                       {},
                       "--deadline: '" + flag + "' is not a duration from 1s to 24h",
                       "--deadline 10m"});
    }
    project.deadline_ms = static_cast<std::uint32_t>(deadline->count());
    return {};
}

Failure refusal_of_keys(const ComposeFile& file) {
    return {Exit::Failed, bringing_up(file), lines_of_refused(file), advice_for_refused(file)};
}

bool is_network_option(const compose::Finding& finding) {
    return compose::lies_within(finding.path, {"networks", "*", "driver_opts"});
}

// A project that runs without an option of its networks opens nothing more while it stays as it is.
Outcome<void> check_network_options(Context& context, const ComposeFile& file,
                                    const std::vector<Step>& steps) {
    if (file.refused.empty()) return {};
    const auto is_unchanged = [](const Step& step) {
        return step.kind == Step::Kind::Keep || step.kind == Step::Kind::Start ||
               only_states_known_settings(step);
    };
    if (!std::ranges::all_of(steps, is_unchanged)) return failed(refusal_of_keys(file));
    warn(context, lines_of_refused(file) + "; the next change of this project is refused for that");
    return {};
}

// The project as this command wants it, unless something in it is refused.
Outcome<ComposeFile> load_for_up(Context& context, const UpArguments& arguments) {
    if (const auto good = check_release_message(arguments.message); !good)
        return failed(good.error());
    if (arguments.rollback && arguments.no_rollback)
        return failed({Exit::Usage, {}, "--rollback cannot be combined with --no-rollback"});
    auto file = load_selected_services(context, arguments.words);
    if (!file) return file;
    if (!std::ranges::all_of(file->refused, is_network_option))
        return failed(refusal_of_keys(*file));
    auto done = scale_services(*file, arguments.scale);
    if (done) done = check_canary_flags(arguments.canary);
    if (done && arguments.has_deadline)
        done = apply_deadline_flag(file->project, arguments.deadline);
    if (done && arguments.has_priority)
        done = apply_priority_flag(file->project, arguments.priority);
    if (done) done = validate_jobs(*file);
    if (done && arguments.has_ttl) done = apply_ttl_flag(context, file->project, arguments.ttl);
    if (done) done = resolve_node_ids(context, file->project);
    if (done) done = adapt_to_older_nodes(context, file->project);
    if (done) done = check_time_zones(context, *file);
    if (done) done = check_gateway_ports(context, file->project);
    if (!done) return failed(done.error());
    warn_of_ignored_keys(context, *file);
    warn_of_project(context, file->project);
    return file;
}

// The plan, unless it would start a job on data that Docker still writes to.
Outcome<UpPlan> guarded_plan(Context& context, const ComposeFile& file,
                             const UpArguments& arguments) {
    auto planned = plan_up(context, file, arguments.words, arguments.canary);
    if (!planned) return planned;
    if (const auto good = check_network_options(context, file, planned->steps); !good)
        return failed(good.error());
    if (arguments.ignore_docker) return planned;
    const DockerGuard guard{bringing_up(file), {file.project.name, file.folder}, arguments.dry_run};
    const auto safe = guard_against_docker(context, guard, planned->steps, planned->folders);
    if (!safe) return failed(safe.error());
    return planned;
}

void show_plan(Context& context, const ComposeFile& file, const UpPlan& planned,
               const std::vector<std::string>& privileges, bool show_values) {
    tell_what_is_ignored(context, file);
    context.world.err << project_tree(file, planned.steps, planned.folders, show_values)
                      << std::flush;
    for (const auto& line : privileges) {
        context.world.err << printable(line) << '\n';
    }
}

Outcome<Exit> dry_run_up(Context& context, const ComposeFile& file, const UpArguments& arguments,
                         const std::vector<std::string>& privileges) {
    const auto planned = guarded_plan(context, file, arguments);
    if (!planned) return failed(planned.error());
    if (context.talkative()) tell_what_is_ignored(context, file);
    for (const auto& line : privileges) {
        warn(context, line);
    }
    warn_of_plan(context, planned->steps);
    const auto room = preview_release(context, {file.project, planned->steps});
    if (!room) return failed(room.error());
    const auto tree = project_tree(file, planned->steps, planned->folders, arguments.show_values);
    return print_dry_run(context, file, planned->steps, tree, *room,
                         {arguments.pull, arguments.build, arguments.show_values, planned->ttl.ms});
}

// No job changes, but the secrets of routes may, and the gateway may have failed before.
Outcome<Exit> keep_project(Context& context, const ComposeFile& file, const UpArguments& arguments,
                           const UpPlan& planned) {
    warn_of_plan(context, planned.steps);
    const auto renewed = renew_project(context, file.project.name, planned.ttl, planned.steps);
    if (!renewed) return failed(renewed.error());
    const auto stored = release_route_secrets(context, file, arguments);
    if (!stored) return failed(stored.error());
    const auto exit =
        tell_nothing_to_do(context, file, planned.steps, arguments.words, !arguments.detach);
    if (arguments.detach) return exit;
    std::vector<std::string> names;
    for (const auto& step : planned.steps) {
        names.push_back(step.name);
    }
    return wait_for_routes(context, routed_jobs(file.project, names));
}

// Renews the project and assigns its host directories, unless its release would be refused.
Outcome<void> prepare_release(Context& context, const ComposeFile& file, const UpPlan& planned) {
    if (planned.ttl.ms != 0 || std::ranges::any_of(planned.folders, &HostFolder::is_new)) {
        if (auto good = check_release(context, {file.project, planned.steps}); !good) return good;
    }
    const auto renewed = renew_project(context, file.project.name, planned.ttl, planned.steps);
    if (!renewed) return failed(renewed.error());
    const auto given = give_folders(context, planned.folders);
    if (!given) return failed(given.error());
    return {};
}

Outcome<Exit> deploy_project(Context& context, const ComposeFile& file,
                             const UpArguments& arguments,
                             const std::vector<std::string>& privileges) {
    if (arguments.dry_run) return dry_run_up(context, file, arguments, privileges);
    const auto known =
        know_images(context, images_to_pull(file.project, arguments.pull, arguments.build));
    if (!known) return failed(known.error());
    const auto built = build_images(context, file, arguments.build);
    if (!built) return failed(built.error());
    const auto planned = guarded_plan(context, file, arguments);
    if (!planned) return failed(planned.error());
    const auto& steps = planned->steps;
    // After `node forget`, a host directory has to be assigned again although no job changes.
    const bool changes =
        changes_anything(steps) || std::ranges::any_of(planned->folders, &HostFolder::is_new);
    if (!changes && (arguments.detach || is_done(context, steps))) {
        return keep_project(context, file, arguments, *planned);
    }
    if (context.talkative()) show_plan(context, file, *planned, privileges, arguments.show_values);
    warn_of_plan(context, steps);
    if (ends_something(steps)) {
        const auto sure = confirm(context, bringing_up(file), consequence(steps));
        if (!sure) return failed(sure.error());
    }
    if (const auto good = prepare_release(context, file, *planned); !good)
        return failed(good.error());
    return release_steps(context, file, arguments, steps);
}

// Does all that can fail or take long while Docker still serves, and then stops its containers.
Outcome<UpPlan> take_over_project(Context& context, ComposeFile& file, const UpArguments& arguments,
                                  DockerImport& import) {
    auto done = import.run("copy");
    if (!done) return failed(done.error());
    import.use_images(file.project);
    const auto planned =
        know_images(context, images_to_pull(file.project, false, false))
            .and_then([&] { return build_images(context, file, false); })
            .and_then([&] { return plan_up(context, file, arguments.words, arguments.canary); });
    done = planned.and_then([&](const UpPlan& plan) {
        return check_release(context, {file.project, plan.steps}).and_then([&] {
            return prepare_release(context, file, plan);
        });
    });
    if (!done) return failed(undo_import(context, file.project.name, done.error()));
    done = import.run("switch");
    return done ? planned : failed(done.error());
}

Outcome<Exit> up_from_docker(Context& context, ComposeFile& file, UpArguments& arguments,
                             const std::vector<std::string>& privileges) {
    if (arguments.pull || arguments.build || arguments.rollback || arguments.has_ttl) {
        return failed(
            {Exit::Usage,
             {},
             "--from-docker cannot be combined with --pull, --build, --rollback or --ttl"});
    }
    if (!file.refused.empty()) return failed(refusal_of_keys(file));
    const auto wanted = bringing_up(file);
    auto planned = keep_to_one_socket(context, wanted).and_then([&] {
        return plan_up(context, file, arguments.words, arguments.canary);
    });
    if (!planned) return failed(planned.error());
    DockerImport import{context, file.project.name};
    auto done = import.plan(file.project, planned->steps, planned->folders);
    if (!done) return failed(done.error());
    if (import.is_deployed()) {
        import.use_images(file.project);
        if (!arguments.dry_run) import.finish();
        return deploy_project(context, file, arguments, privileges);
    }
    const DockerGuard guard{
        wanted, {file.project.name, file.folder}, arguments.dry_run, import.containers()};
    if (!std::exchange(arguments.ignore_docker, true))
        done = guard_against_docker(context, guard, planned->steps, planned->folders);
    if (!done) return failed(done.error());
    if (context.talkative() && !arguments.dry_run)
        show_plan(context, file, *planned, privileges, arguments.show_values);
    import.show_plan();
    if (arguments.dry_run) return dry_run_up(context, file, arguments, privileges);
    warn_of_plan(context, planned->steps);
    planned = confirm(context, wanted, "stop its containers in Docker, and start them in shoal")
                  .and_then([&] { return take_over_project(context, file, arguments, import); });
    if (!planned) return failed(planned.error());
    arguments.import_release = import.release();
    auto released = release_steps(context, file, arguments, planned->steps);
    import.finish();
    return released;
}

}  // namespace

Outcome<Exit> up(Context& context, UpArguments arguments) {
    arguments.words = with_service_arguments(context, arguments.words);
    auto file = load_for_up(context, arguments);
    if (!file) return failed(file.error());
    const auto wanted = bringing_up(*file);
    const auto reaching = check_privileges(context, *file, wanted);
    if (!reaching) return failed(reaching.error());
    if (arguments.from_docker) return up_from_docker(context, *file, arguments, *reaching);
    auto deployed = deploy_project(context, *file, arguments, *reaching);
    const Exit exit = deployed ? *deployed : deployed.error().exit;
    if (exit == Exit::Ok || exit == Exit::Unhealthy || exit == Exit::TimedOut)
        warn_of_reverted_secrets(context, *file);
    return deployed;
}

void add_up_command(Program& program) {
    auto arguments = std::make_shared<UpArguments>();
    auto raising = program.command(
        program.root(), "up",
        "create or update the services of a Compose file or of manifests, and wait until they are "
        "healthy",
        [arguments](Context& context) { return up(context, *arguments); }, {.acks = true});
    add_file_options(raising, arguments->words);
    add_service_arguments(raising, arguments->words);
    add_key_options(raising, arguments->words);
    raising.add_option("--scale", arguments->scale, "run N replicas of a service; repeatable")
        .type_name("SERVICE=N")
        .one_value();
    raising.add_flag("-d,--detach", arguments->detach,
                     "do not wait until the services are healthy");
    raising.add_option("-m,--message", arguments->message, "describe the release in the history")
        .type_name("TEXT");
    raising.add_flag(
        "--rollback", arguments->rollback,
        "after a failure, also roll back services whose new image may have changed their volumes");
    raising.add_flag("--no-rollback", arguments->no_rollback,
                     "pause a release that fails, instead of rolling it back");
    raising
        .add_option("--deadline", arguments->deadline,
                    "fail the release if it makes no progress for this long (default 10m)")
        .type_name("TIME")
        .when_given([raw = arguments.get()] { raw->has_deadline = true; });
    raising
        .add_option("--priority", arguments->priority,
                    "priority of the services that have none of their own, instead of the file's")
        .type_name("N")
        .when_given([raw = arguments.get()] { raw->has_priority = true; });
    raising.add_flag("--dry-run", arguments->dry_run,
                     "print what would change, and write, build and pull nothing");
    raising.add_flag(
        "--show-values", arguments->show_values,
        "show changed variables, labels, commands and file details in the plan; never secrets");
    raising
        .add_option(
            "--ttl", arguments->ttl,
            "remove the project and the volumes that it creates this long after the last 'up'")
        .type_name("TIME")
        .when_given([raw = arguments.get()] { raw->has_ttl = true; });
    add_canary_flags(raising, arguments->canary);
    raising.add_flag("--from-docker", arguments->from_docker,
                     "take the project over from Docker on this node, with its volumes and images");
    raising.add_flag("--ignore-docker", arguments->ignore_docker, kIgnoreDockerHelp);
    raising.add_flag("--build", arguments->build, "rebuild images even if a node already has them");
    raising.add_flag("--pull", arguments->pull,
                     "check the registries for newer images with the same tags");
}

}  // namespace shoal::cli
