// `shoal run-service SERVICE [CMD...]`: the counterpart of `docker compose run`.
//
// The command is planned as if the file had only one service, which is derived from the named one.
// So it gets its image, host directories and time to live as the service does from `up`.
#include "cli/data/host_folders.h"
#include "cli/data/volume_recovery.h"
#include "cli/deploy/build.h"
#include "cli/deploy/docker_guard.h"
#include "cli/deploy/project_selection.h"
#include "cli/deploy/run_job.h"
#include "cli/deploy/run_once.h"
#include "cli/deploy/up_plan.h"
#include "cli/deploy/up_release.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/input/attached_input.h"
#include "cli/jobs/job.h"
#include "cli/jobs/refused_keys.h"
#include "cli/jobs/settling.h"
#include "cli/text/text.h"
#include "cli/text/utf8_check.h"
#include "node/api/attached.h"
#include "node/base/no_words.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/pods.h"
#include "node/compose/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace shoal::cli {
namespace {

struct OneOffArguments {
    UpArguments up{};  // for the file, and for the dependencies
    std::string service{};
    job::ExecHook process{};
    std::vector<std::string> environment{};
    std::vector<std::string> entrypoint{};  // each use of the flag
    bool detach = false;
    bool input = false;
    bool no_deps = false;
    bool always_true = false;  // takes the flags of Docker Compose that ask for the default

    [[nodiscard]] std::string wanted() const {
        return "run a command of service '" + service + "'";
    }
};

Outcome<compose::PreStartHook> one_off_overrides(const Context& context,
                                                 const OneOffArguments& arguments,
                                                 const compose::Service& service) {
    compose::PreStartHook out{.process = arguments.process};
    const auto variables = job_of({.environment = arguments.environment}, context.world);
    if (!variables) return failed(variables.error());
    out.process.environment = variables->value("environment", out.process.environment);
    out.process.command = context.tail;
    if (!arguments.entrypoint.empty()) {
        const auto words = compose::split_words(arguments.entrypoint.back());
        if (!words) {
            return failed(
                {Exit::Usage, arguments.wanted(), "--entrypoint: a quote is not closed", {}});
        }
        out.entrypoint = words->empty() ? no_words() : *words;
    } else if (context.tail.empty()) {
        out.process.command = service.job.container.command;
    } else if (!service.kind.empty() && !service.job.container.entrypoint.empty()) {
        out.entrypoint = no_words();  // It is the manifest's `command`, which CMD replaces.
    }
    return out;
}

// Refuses or warns where the command would not see what the service sees.
Outcome<void> check_one_off(Context& context, const std::string& wanted,
                            const compose::Service& service, const Job& deployed) {
    const bool has_own_volumes =
        std::ranges::any_of(service.job.container.mounts, compose::is_volume_of_replica);
    if (!service.companion_of.empty() || (service.job.global && has_own_volumes)) {
        auto target = deployed.name.empty() ? pod_name(service) : deployed.name;
        if (!service.companion_of.empty())
            target = "-c " + compose::container_name_of(service.name) + " " + target;
        return failed({Exit::Failed, wanted,
                       service.job.global ? "a global service has separate volumes on each node"
                                          : "it runs in the replicas of " + service.companion_of,
                       "shoal exec " + target + " CMD, while the service is running"});
    }
    if (has_own_volumes && (service.job.replicas > 1 || deployed.replicas > 1)) {
        warn(context, "each replica has its own volumes; the command gets those of replica 0");
    }
    if (!deployed.name.empty() && !anonymous_volumes_of(context, {deployed.name}).empty()) {
        warn(context, "the command does not get the anonymous volumes of " + deployed.name);
    }
    return {};
}

// The job that runs the service; one without a name if there is none.
Job deployed_job_of(const std::vector<Job>& existing, const compose::Project& project,
                    const compose::Service& service) {
    const auto found =
        std::ranges::find(existing, compose::job_name(project.name, pod_name(service)), &Job::name);
    return found == existing.end() ? Job{} : *found;
}

// The node that has the service's volumes, or else its first replica. Empty if there is none.
std::string node_of_service(Context& context, const compose::Service& service,
                            const Job& deployed) {
    const auto& mounts = service.job.container.mounts;
    for (const auto& volume : fetch_volumes(context.client).value_or(std::vector<Volume>{})) {
        if (volume.holder && volume.index == 0 &&
            std::ranges::count(mounts, volume.volume, &job::Mount::source) > 0)
            return volume.node;
    }
    return deployed.slots.empty() ? std::string{} : deployed.slots.front().node;
}

// Names the service's node if it grants host privileges only to commands that are entered there.
Failure with_node_advice(Context& context, Failure failure, const compose::Service& service,
                         const Job& deployed) {
    if (service.privileges.empty()) return failure;
    const auto name = node_of_service(context, service, deployed);
    for (const auto& node : fetch_nodes(context.client).value_or(std::vector<ClusterNode>{})) {
        if (node.name != name || node.privileged || (node.self && asks_this_machine(context)))
            continue;
        failure.hint = fmt::format(
            "run this command on {0} itself, without --node, or start the agent of {0} with "
            "--allow-privileged",
            name);
    }
    return failure;
}

// Runs `up` for the dependencies that are missing, stopped or not yet healthy.
Outcome<Exit> start_dependencies(Context& context, UpArguments arguments,
                                 const compose::Project& project, const compose::Service& service,
                                 const std::vector<Job>& existing) {
    auto& words = arguments.words;
    words.services.clear();
    for (const auto& other : project.services) {
        if (std::ranges::count(service.after, other.name, &compose::Dependency::service) == 0)
            continue;
        const Job job = deployed_job_of(existing, project, other);
        if (job.replicas == 0 || !is_settled(job, context.world.wall()))
            words.services.push_back(other.name);
    }
    if (words.services.empty()) return Exit::Ok;
    if (typed_again(words) == "-") {
        return failed({Exit::Usage, "start " + join(words.services, ", "),
                       "the file is on standard input", "run 'shoal up' first, or add --no-deps"});
    }
    words.profiles.insert(words.profiles.end(), service.profiles.begin(), service.profiles.end());
    // Standard output belongs to the command.
    auto* const output = context.world.out.rdbuf(context.world.err.rdbuf());
    auto exit = up(context, std::move(arguments));
    context.world.out.rdbuf(output);
    return exit;
}

// Returns the job of the file's only service, once its image and its host directories are there.
Outcome<Json> prepare_one_off(Context& context, const OneOffArguments& arguments,
                              const ComposeFile& file) {
    const auto known =
        know_images(context, images_to_pull(file.project, false, arguments.up.build));
    if (!known) return failed(known.error());
    const auto plan = build_images(context, file, arguments.up.build).and_then([&] {
        return plan_up(context, file, arguments.up.words, {});
    });
    if (!plan) return failed(plan.error());
    Json job = plan->steps.at(0).job.json;
    auto done = check_utf8(job, arguments.wanted());
    if (done && arguments.input) done = attach_input(arguments.wanted(), job);
    if (done && !arguments.up.ignore_docker) {
        done = guard_against_docker(context, {arguments.wanted(), {file.project.name, file.folder}},
                                    plan->steps, plan->folders);
    }
    if (done) done = give_folders(context, plan->folders);
    if (!done) return failed(done.error());
    // With these labels, `up` would remove the job as a service that has left the file.
    for (const char* label :
         {compose::kProjectLabel, compose::kServiceLabel, compose::kFolderLabel}) {
        job["labels"].erase(label);
    }
    return job;
}

Outcome<Exit> submit_one_off(Context& context, const OneOffArguments& arguments, Json job,
                             const std::string& id) {
    const auto name = text_at(job, "name");
    const bool is_exact = !arguments.detach && wants_exact_output(context, job);
    if (is_exact) job["labels"][api::kAttachedLabel] = id;
    if (!arguments.detach) catch_end_signals(context.world);
    const auto answer = create_job(context, arguments.wanted(), std::move(job), id);
    if (!answer) return failed(answer.error());
    if (!arguments.detach) {
        return run_to_its_end(context, name, is_exact ? id : std::string{}, arguments.input);
    }
    warn_of_waiting_input(context);
    show_written(context, answer->json, name, fmt::format("job '{}' accepted", name));
    return Exit::Ok;
}

Outcome<ComposeFile> load_for_one_off(Context& context, const OneOffArguments& arguments) {
    if (arguments.input && typed_again(arguments.up.words) == "-") {
        return failed(
            {Exit::Usage, arguments.wanted(), "-i and -f - cannot both read standard input", {}});
    }
    auto file = load_selected_services(context, arguments.up.words);
    if (!file) return file;
    if (!file->refused.empty()) {
        return failed(
            {Exit::Failed, arguments.wanted(), lines_of_refused(*file), advice_for_refused(*file)});
    }
    if (auto done = resolve_node_ids(context, file->project); !done) return failed(done.error());
    warn_of_ignored_keys(context, *file);
    return file;
}

Outcome<Exit> run_one_off(Context& context, OneOffArguments arguments) {
    arguments.up.words.services = {arguments.service};
    auto file = load_for_one_off(context, arguments);
    if (!file) return failed(file.error());
    auto& project = file->project;
    const auto service =
        *std::ranges::find(project.services, arguments.service, &compose::Service::name);
    const auto overrides = one_off_overrides(context, arguments, service);
    if (!overrides) return failed(overrides.error());
    const auto existing = jobs_of_project(context, project.name);
    if (!existing) return failed(existing.error());
    const Job deployed = deployed_job_of(*existing, project, service);
    const auto possible = check_one_off(context, arguments.wanted(), service, deployed);
    if (!possible) return failed(possible.error());
    if (!arguments.no_deps) {
        auto started = start_dependencies(context, arguments.up, project, service, *existing);
        if (!started || *started != Exit::Ok) return started;
    }
    const auto id = context.world.draw_id();
    project.services = {compose::one_off_service(service, *overrides, id, deployed.replicas > 0)};
    const auto allowed = check_privileges(context, *file, arguments.wanted());
    if (!allowed) return failed(with_node_advice(context, allowed.error(), service, deployed));
    auto job = prepare_one_off(context, arguments, *file);
    if (!job) return failed(job.error());
    auto exit = submit_one_off(context, arguments, std::move(*job), id);
    if (exit || exit.error().exit != Exit::NotPlaced) return exit;
    return failed(with_node_advice(context, exit.error(), service, deployed));
}

}  // namespace

void add_run_service_command(Program& program) {
    auto arguments = std::make_shared<OneOffArguments>();
    auto command = program.command(
        program.root(), "run-service",
        "run a one-off command with the image, variables, networks and mounts of a service",
        [arguments](Context& context) { return run_one_off(context, *arguments); },
        {.acks = true, .tail = true});
    command.add_option("SERVICE", arguments->service, "service or workload of the file").required();
    command.add_option("CMD", arguments->process.command,
                       "command and arguments (default: those of the service)");
    const auto add = [&command](const char* flag, auto& value, const char* help, const char* type) {
        command.add_option(flag, value, help).type_name(type).one_value();
    };
    add("-e,--env", arguments->environment,
        "set a variable; K alone copies it from the current environment; repeatable", "K=V");
    add("--entrypoint", arguments->entrypoint, "override the entrypoint; '' clears it", "LINE");
    add("-u,--user", arguments->process.user, "user to run as: USER or USER:GROUP", "USER");
    add("-w,--workdir", arguments->process.working_dir, "working directory", "PATH");
    const auto detach = command.add_flag("-d,--detach", arguments->detach,
                                         "do not wait; the job is removed an hour after it exits");
    command.add_flag("-i,--interactive", arguments->input, kInteractiveHelp).not_with(detach);
    command.add_flag("--no-deps", arguments->no_deps, "do not start or wait for the dependencies");
    command.add_flag("--build", arguments->up.build, "rebuild the image first");
    command.add_flag("--rm", arguments->always_true, "remove the job afterwards (the default)");
    command.add_flag("-T,--no-TTY", arguments->always_true, "use no terminal (the default)");
    command.add_flag("--ignore-docker", arguments->up.ignore_docker, kIgnoreDockerHelp);
    add_file_options(command, arguments->up.words, "-f,--file");
    add_key_options(command, arguments->up.words);
}

}  // namespace shoal::cli
