// `shoal up [FILE] [SERVICE...]`: a Compose file's services become jobs, those that left the file
// go, and all of them are waited for.
//
// Each job carries its project as a label, so nothing but the cluster has to remember what a
// project is made of, and any machine may continue what another began.
#include "cli/deploy/up.h"

#include "cli/data/host_folders.h"
#include "cli/deploy/build.h"
#include "cli/deploy/canary_flags.h"
#include "cli/deploy/dry_run.h"
#include "cli/deploy/history.h"
#include "cli/deploy/neighbours.h"
#include "cli/deploy/older_nodes.h"
#include "cli/deploy/project_selection.h"
#include "cli/deploy/project_tree.h"
#include "cli/deploy/project_ttl.h"
#include "cli/deploy/project_upgrade.h"
#include "cli/deploy/project_warnings.h"
#include "cli/deploy/rollback.h"
#include "cli/deploy/schedules.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/compose_place.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/jobs/project_plan.h"
#include "cli/jobs/refused_keys.h"
#include "cli/jobs/release.h"
#include "cli/jobs/settling.h"
#include "cli/jobs/wait.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

namespace shoal::cli {
namespace {

struct UpArguments {
    ComposeWords words{};
    bool detach = false;
    bool pull = false;                 // ask the registries of images that are known, too
    bool build = false;                // also what some node has
    std::vector<std::string> scale{};  // SERVICE=N
    bool dry_run = false;
    bool show_values = false;
    std::string ttl{};
    bool has_ttl = false;
    std::string message{};
    bool rollback = false;
    CanaryFlags canary{};
};

struct Plan {
    std::vector<Step> steps{};
    std::vector<HostFolder> folders{};
    ProjectTtl ttl{};
};

// Of the jobs that have left the file, only the hook jobs of the selected services are removed.
void keep_unselected_jobs(std::vector<Step>& steps) {
    std::set<std::string> selected;
    for (const auto& step : steps) {
        if (step.kind != Step::Kind::Remove) selected.insert(step.name);
    }
    std::erase_if(steps, [&](const Step& step) {
        return step.kind == Step::Kind::Remove && !selected.contains(service_of_hook(step.job));
    });
}

bool is_inactive_job(const compose::Project& project, const Json& job) {
    return std::any_of(project.inactive.begin(), project.inactive.end(), [&](const auto& name) {
        const auto inactive = compose::job_name(project.name, name);
        return text_at(job, "name") == inactive || service_of_hook(job) == inactive;
    });
}

Outcome<Plan> plan(Context& context, const ComposeFile& file, const UpArguments& arguments) {
    const auto& project = file.project;
    const bool by_folder = project.named_by == compose::NamedBy::Folder;
    const auto folder = by_folder ? file.folder : std::string{};
    auto existing = jobs_of_project(context, project.name);
    if (!existing) return failed(existing.error());
    const auto same = by_folder ? check_folder(*existing, project.name, folder) : Outcome<void>{};
    if (!same) return failed(same.error());
    auto ttl = ttl_of_project(project, *existing);
    const FolderOwner owner{project.name, file.folder};
    std::vector<Json> wanted;
    // In that order none is ever written before what it waits for.
    for (const auto& service : compose::services_to_deploy(project)) {
        auto job = with_stored_revision(compose::job_of(project, service, folder), *existing);
        job["ttl_ms"] = ttl.ms;
        if (!service.says_replicas) job = as_scaled(std::move(job), *existing, project.name);
        const auto kept = keep_written_files(context, service.travelling, owner, job);
        if (!kept) return failed(kept.error());
        wanted.push_back(std::move(job));
    }
    auto folders = settle_folders(context, wanted, owner);
    if (!folders) return failed(folders.error());
    const auto all_existing = *existing;
    // Not asked for this time, and still in the file: as they are.
    std::erase_if(*existing, [&](const Json& job) { return is_inactive_job(project, job); });
    const auto digests = digests_for(context, *existing);
    if (!digests) return failed(digests.error());
    for (auto& job : wanted) {
        job = with_released_cpus(std::move(job), *existing);
        job = with_released_modes(std::move(job), project, *existing, *digests);
    }
    auto steps = plan_project(wanted, *existing, *digests, project.name);
    if (!steps) return failed(steps.error());
    start_exited_servers(*steps, all_existing);
    plan_hook_runs(*steps, context.world.wall());
    if (!arguments.words.services.empty()) keep_unselected_jobs(*steps);
    const auto canaries = plan_canaries(context, project, arguments.canary, *steps);
    if (!canaries) return failed(canaries.error());
    return Plan{std::move(*steps), std::move(*folders), std::move(ttl)};
}

// Before anything is written: whether a node would ever take what reaches beyond its containers.
// What is to be said of it is a line each.
Outcome<std::vector<std::string>> check_privileges(Context& context, const ComposeFile& file,
                                                   const std::string& wanted) {
    std::vector<std::string> lines;
    for (const auto& service : file.project.services) {
        for (const auto& problem : service.privileges) {
            lines.push_back(compose::to_string(file.file, problem));
        }
    }
    if (lines.empty()) return lines;
    const auto nodes = context.client.call({.wanted = wanted, .path = "/v1/nodes"});
    if (!nodes) return failed(nodes.error());
    if (allows_privileges(nodes->body)) return std::vector<std::string>{};
    if (asks_this_machine(context)) {
        for (auto& line : lines) {
            line += "; so it runs only on this node";
        }
        return lines;
    }
    return failed(
        {Exit::Failed, wanted,
         "no node allows the host privileges that the project requests\n" + join(lines, "\n"),
         "remove these settings, run the command on the node that should run the job, or allow "
         "such jobs on a node: shoal agent --allow-privileged"});
}

// The `down` that fits this `up`, made of what the person typed.
std::string down_again(const ComposeFile& file, const ComposeWords& words) {
    const auto files = typed_again(words);
    if (!words.project.empty() || files == "-") return "shoal down -p " + file.project.name;
    return files.empty() ? "shoal down" : "shoal down " + files;
}

// Prints the addresses of the project's pages, and commands to go on with.
void tell_where_it_is(Context& context, const ComposeFile& file, const ComposeWords& words,
                      const std::vector<std::string>& names) {
    std::vector<Json> jobs;
    for (const auto& name : names) {
        auto job = context.client.call({.wanted = "inspect " + name, .path = job_path(name)});
        if (job) jobs.push_back(std::move(job->body));
    }
    const auto nodes = context.client.call({.wanted = "list the nodes", .path = "/v1/nodes"});
    auto& out = context.world.out;
    if (nodes) out << list_of_places(file.project, jobs, nodes->body);
    out << printable(fmt::format("next: shoal ps · shoal logs -f {} · {}",
                                 names.size() == 1 ? names.front() : file.project.name,
                                 down_again(file, words)))
        << '\n';
}

// Nothing of the file is new to the cluster. True if there is nothing to wait for either.
bool is_done(Context& context, const std::vector<Step>& steps) {
    return std::all_of(steps.begin(), steps.end(), [&](const Step& step) {
        return is_settled(step.there, context.world.wall());
    });
}

Exit tell_nothing_to_do(Context& context, const ComposeFile& file, const std::vector<Step>& steps,
                        const ComposeWords& words, bool with_jobs) {
    View view{Json::array(), {}, {}, {}};
    std::vector<Json> jobs;
    std::string hints;
    for (const auto& step : steps) {
        if (with_jobs) view.document.push_back(step.there);
        view.names.push_back(step.name);
        jobs.push_back(step.there);
        if (has_exited_replicas(step.there)) hints += printable(rerun_hint(step.there)) + "\n";
        if (const auto paused = paused_hint(step.there); !paused.empty())
            hints += printable(paused) + "\n";
    }
    const auto subject = words.services.empty() ? "project " + file.project.name + " is"
                         : steps.size() == 1    ? view.names.front() + " is"
                                                : join(view.names, ", ") + " are";
    view.text = printable(fmt::format("{} up to date with {}: {}", subject, file.file,
                                      replica_summary(jobs))) +
                "\n" + hints;
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

std::string consequence(const std::vector<Step>& steps) {
    std::vector<std::string> parts;
    for (const auto kind :
         {Step::Kind::Create, Step::Kind::Change, Step::Kind::Start, Step::Kind::Remove}) {
        std::vector<std::string> names;
        for (const auto& step : steps) {
            if (step.kind == kind) names.push_back(step.name);
        }
        if (!names.empty()) parts.push_back(std::string{to_string(kind)} + " " + join(names, ", "));
    }
    return join(parts, "; ");
}

namespace {

// What runs is replaced or ended; what is created takes nothing from anybody.
bool ends_something(const std::vector<Step>& steps) {
    return std::any_of(steps.begin(), steps.end(), [](const Step& step) {
        const bool changes = step.kind == Step::Kind::Change || step.kind == Step::Kind::Remove;
        return changes && (is_global(step.there) || count_at(step.there, "replicas") > 0);
    });
}

Request request_for(const Context& context, const Step& step, const ReleaseOptions& release) {
    if (step.kind == Step::Kind::Remove) return removal_request(step.name);
    if (step.kind == Step::Kind::Start) {
        return {.wanted = "start job '" + step.name + "'",
                .method = "POST",
                .path = job_path(step.name) + "/restart",
                .body = Json::object()};
    }
    // An older node takes no member that it does not know: what is usual need not be said.
    Json job = Json::object();
    for (const auto& member : step.job.items()) {
        if (member.value() != usual(member.key().c_str())) job[member.key()] = member.value();
    }
    Request out{.wanted = fmt::format("{} job '{}'", to_string(step.kind), step.name),
                .method = "PUT",
                .path = job_path(step.name),
                .body = std::move(job)};
    if (!release.id.empty()) out.query.emplace_back("release", release.id);
    describe_release(context, release.message, out);
    return out;
}

std::string_view past_of(Step::Kind kind) {
    return kind == Step::Kind::Create   ? "created"
           : kind == Step::Kind::Change ? "changed"
           : kind == Step::Kind::Remove ? "removed"
           : kind == Step::Kind::Start  ? "started"
                                        : "unchanged";
}

bool is_listed(const Step& step, std::size_t kept) {
    return step.kind != Step::Kind::Keep || kept <= kKeptShownMax;
}

}  // namespace

Outcome<Done> carry_out(Context& context, const std::vector<Step>& steps,
                        const ReleaseOptions& release) {
    Done done;
    const auto kept = count_kept(steps);
    for (const auto& step : steps) {
        auto generation = step.generation;
        auto sentence = fmt::format("job '{}' {}", printable(step.name), past_of(step.kind));
        if (step.kind != Step::Kind::Keep) {
            auto answer = send(context, request_for(context, step, release));
            if (!answer) {
                warn_of(context, done.answers);
                auto failure = answer.error();
                if (failure.hint.empty()) failure.hint = "run the same command again to continue";
                return failed(std::move(failure));
            }
            warn_of_unkept(context, *answer, "add a volume under volumes:");
            generation = count_at(*answer, "generation");
            sentence += ": " + written(*answer);
            done.answers.push_back(std::move(*answer));
        }
        if (is_listed(step, kept)) done.text += sentence + "\n";
        if (step.kind == Step::Kind::Remove) continue;
        done.names.push_back(step.name);
        done.awaited.push_back({step.name, generation});
    }
    if (kept > kKeptShownMax) done.text += fmt::format("{} others unchanged\n", kept);
    warn_of(context, done.answers);
    return done;
}

namespace {

std::string bringing_up(const ComposeFile& file) {
    return "bring up project '" + file.project.name + "'";
}

// The project as this command wants it, unless something in it is refused.
Outcome<ComposeFile> load_for_up(Context& context, const UpArguments& arguments) {
    if (const auto good = check_release_message(arguments.message); !good)
        return failed(good.error());
    auto file = load_selected_services(context, arguments.words);
    if (!file) return file;
    if (!file->refused.empty()) {
        return failed({Exit::Failed, bringing_up(*file), lines_of_refused(*file),
                       flags_without_refused(*file)});
    }
    auto done = scale_services(*file, arguments.scale);
    if (done) done = check_canary_flags(arguments.canary);
    if (done) done = validate_jobs(*file);
    if (done && arguments.has_ttl) done = apply_ttl_flag(context, file->project, arguments.ttl);
    if (done) done = resolve_node_ids(context, file->project);
    if (done) done = adapt_to_older_nodes(context, *file);
    if (done) done = check_time_zones(context, *file);
    if (!done) return failed(done.error());
    warn_of_ignored_keys(context, *file);
    warn_of_project(context, file->project);
    return file;
}

void show_plan(Context& context, const ComposeFile& file, const Plan& planned,
               const std::vector<std::string>& privileges, bool show_values) {
    tell_what_is_ignored(context, file);
    context.world.err << project_tree(file, planned.steps, planned.folders, show_values)
                      << std::flush;
    for (const auto& line : privileges) {
        context.world.err << printable(line) << '\n';
    }
}

// Reports what was written, and waits for it unless `-d` was given.
Outcome<Exit> conclude_up(Context& context, const ComposeFile& file, const UpArguments& arguments,
                          const Done& done) {
    if (arguments.detach) {
        print(View{Json(done.answers), done.names, done.text, {}}, context.flags.shape,
              context.world.out);
        return Exit::Ok;
    }
    if (context.talkative()) context.world.err << done.text << std::flush;
    auto settled = wait_until_settled(context, done.awaited, Ending::Project);
    if (settled && *settled == Exit::Ok && context.talkative() && !done.names.empty()) {
        tell_where_it_is(context, file, arguments.words, done.names);
    }
    return settled;
}

void warn_of_unrecorded_message(Context& context, const UpArguments& arguments,
                                const std::vector<Json>& answers) {
    const bool is_recorded = std::any_of(answers.begin(), answers.end(), [](const Json& answer) {
        return answer.contains("release");
    });
    if (arguments.message.empty() || is_recorded) return;
    warn(context, "the message is not recorded, because the agent has made no new release");
}

Outcome<Exit> release_project(Context& context, const ComposeFile& file,
                              const UpArguments& arguments, const std::vector<Step>& steps,
                              const std::string& release_id) {
    const auto done = carry_out(context, steps, {release_id, arguments.message});
    if (!done) return failed(done.error());
    warn_of_unrecorded_message(context, arguments, done->answers);
    return conclude_up(context, file, arguments, *done);
}

// A rollback cannot restore a removed job, so jobs are removed only after the release has passed.
Outcome<Exit> release_or_roll_back(Context& context, const ComposeFile& file,
                                   const UpArguments& arguments, const std::vector<Step>& steps) {
    std::vector<Step> writes;
    std::vector<Step> removals;
    for (const auto& step : steps) {
        if (!step.there.is_null() && release_state(step.there).empty()) {
            return failed({Exit::Conflict, bringing_up(file),
                           "--rollback: the agent runs an older shoal, which keeps no history",
                           "upgrade it, or leave out --rollback"});
        }
        (step.kind == Step::Kind::Remove ? removals : writes).push_back(step);
    }
    const auto id = context.world.draw_id();
    auto released = release_project(context, file, arguments, writes, id);
    // A conflict includes a release that a user has paused.
    if (!released && released.error().exit != Exit::Conflict) {
        return failed(roll_back_project(context, file.project.name, id, released.error()));
    }
    if (!released || *released != Exit::Ok) return released;
    const auto removed = carry_out(context, removals);
    if (!removed) return failed(removed.error());
    if (context.talkative()) context.world.err << removed->text << std::flush;
    return Exit::Ok;
}

Outcome<Exit> dry_run_up(Context& context, const ComposeFile& file, const UpArguments& arguments,
                         const std::vector<std::string>& privileges) {
    const auto planned = plan(context, file, arguments);
    if (!planned) return failed(planned.error());
    if (context.talkative()) tell_what_is_ignored(context, file);
    for (const auto& line : privileges) {
        warn(context, line);
    }
    warn_of_plan(context, planned->steps);
    const auto tree = project_tree(file, planned->steps, planned->folders, arguments.show_values);
    return print_dry_run(context, file, planned->steps, tree,
                         {arguments.pull, arguments.build, arguments.show_values, planned->ttl.ms});
}

Outcome<Exit> up(Context& context, UpArguments arguments) {
    arguments.words = with_service_arguments(std::move(arguments.words));
    const auto file = load_for_up(context, arguments);
    if (!file) return failed(file.error());
    const auto wanted = bringing_up(*file);
    const auto reaching = check_privileges(context, *file, wanted);
    if (!reaching) return failed(reaching.error());
    if (arguments.dry_run) return dry_run_up(context, *file, arguments, *reaching);
    const auto known =
        know_images(context, images_to_pull(file->project, arguments.pull, arguments.build));
    if (!known) return failed(known.error());
    const auto built = build_images(context, *file, arguments.build);
    if (!built) return failed(built.error());
    const auto planned = plan(context, *file, arguments);
    if (!planned) return failed(planned.error());
    const auto& steps = planned->steps;
    if (!changes_anything(steps) && (arguments.detach || is_done(context, steps))) {
        warn_of_plan(context, steps);
        const auto renewed = renew_project(context, file->project.name, planned->ttl, steps);
        if (!renewed) return failed(renewed.error());
        warn_of_unrecorded_message(context, arguments, {});
        return tell_nothing_to_do(context, *file, steps, arguments.words, !arguments.detach);
    }
    if (context.talkative()) show_plan(context, *file, *planned, *reaching, arguments.show_values);
    warn_of_plan(context, steps);
    if (ends_something(steps)) {
        const auto sure = confirm(context, wanted, consequence(steps));
        if (!sure) return failed(sure.error());
    }
    const auto renewed = renew_project(context, file->project.name, planned->ttl, steps);
    if (!renewed) return failed(renewed.error());
    const auto given = give_folders(context, planned->folders);
    if (!given) return failed(given.error());
    if (arguments.rollback) return release_or_roll_back(context, *file, arguments, steps);
    return release_project(context, *file, arguments, steps, context.world.draw_id());
}

}  // namespace

void add_up_command(Program& program) {
    auto arguments = std::make_shared<UpArguments>();
    auto raising = program.command(
        program.root(), "up",
        "create or update the services of a Compose file and wait until they are healthy",
        [arguments](Context& context) { return up(context, *arguments); }, {.acks = true});
    add_file_options(raising, arguments->words);
    add_service_arguments(raising, arguments->words);
    add_key_options(raising, arguments->words);
    raising.add_option("--scale", arguments->scale, "run N replicas of a service; repeatable")
        .type_name("SERVICE=N")
        .one_value();
    const auto detach = raising.add_flag("-d,--detach", arguments->detach,
                                         "do not wait until the services are healthy");
    raising.add_option("-m,--message", arguments->message, "describe the release in the history")
        .type_name("TEXT");
    raising
        .add_flag("--rollback", arguments->rollback,
                  "roll back all services of this release if one of them fails")
        .not_with(detach);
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
    raising.add_flag("--build", arguments->build, "rebuild images even if a node already has them");
    raising.add_flag("--pull", arguments->pull,
                     "check the registries for newer images with the same tags");
}

}  // namespace shoal::cli
