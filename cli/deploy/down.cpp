// `shoal down [FILE]`: removes all jobs of a project, and waits until they have stopped.
#include "cli/client/access_denial.h"
#include "cli/data/callers.h"
#include "cli/data/volume.h"
#include "cli/data/volume_recovery.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/deploy/project_volumes.h"
#include "cli/deploy/project_writes.h"
#include "cli/frame/commands.h"
#include "cli/gateway/deployed_routes.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/compose_place.h"
#include "cli/jobs/ending.h"
#include "cli/jobs/job.h"
#include "cli/jobs/manifest_files.h"
#include "cli/text/text.h"
#include "node/api/endpoints/access.h"
#include "node/base/cause.h"
#include "node/compose/render.h"
#include "node/job/one_off.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>

namespace shoal::cli {
namespace {

struct DownArguments {
    ComposeWords words{};
    bool detach = false;
    bool volumes = false;
    bool purge = false;
};

constexpr std::chrono::milliseconds kLongestGrace{120'000};
constexpr std::chrono::milliseconds kRecordDelay{5'000};

// Until what the removed jobs ran has stopped; then what it had in these volumes is free to go.
Outcome<Exit> see_off(Context& context, const std::string& project, const DownArguments& arguments,
                      const std::vector<std::string>& volumes) {
    auto stopped =
        arguments.detach ? Outcome<Exit>{Exit::Ok} : wait_until_stopped(context, project);
    if (volumes.empty()) return stopped;
    if (!stopped || *stopped != Exit::Ok) {
        warn(context,
             "the project's volumes were not removed; to remove them later: shoal volume rm " +
                 join(volumes, " "));
        return stopped;
    }
    const auto removed = remove_volumes(context, volumes, {arguments.purge, kLongestGrace});
    if (!removed) return failed(removed.error());
    if (context.talkative()) context.world.out << *removed;
    return Exit::Ok;
}

// Says that nothing of the project runs, once all that an earlier `down` removed has stopped.
Outcome<Exit> tell_nothing_runs(Context& context, const std::string& project, bool detach) {
    auto stopped = detach ? Outcome<Exit>{Exit::Ok} : wait_until_stopped(context, project);
    if (!stopped || *stopped != Exit::Ok) return stopped;
    print(View{Json::array(), {}, "nothing of project '" + printable(project) + "' runs\n", {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

// A job keeps its replicas and its name until the jobs that depend on it have stopped.
Outcome<Done> remove_in_order(Context& context, std::vector<Step> steps, bool detach) {
    std::vector<Job> jobs;
    if (!detach) std::ranges::transform(steps, std::back_inserter(jobs), &Step::job);
    StopOrder order{context, jobs};
    std::stable_sort(steps.begin(), steps.end(),
                     [&](const Step& a, const Step& b) { return order.precedes(a.name, b.name); });
    return collect_answers(context, steps, [&](const Step& step) {
        return order.await_turn(step.name).and_then(
            [&] { return send_job_write(context, removal_request(step.name)); });
    });
}

Outcome<Exit> take_down(Context& context, const std::string& project,
                        const DownArguments& arguments, const std::vector<Step>& steps,
                        const std::vector<std::string>& volumes) {
    const bool detach = arguments.detach;
    if (steps.empty() && volumes.empty()) return tell_nothing_runs(context, project, detach);
    std::vector<std::string> losses;
    if (!steps.empty()) losses.push_back(consequence(steps));
    if (!volumes.empty()) {
        auto rows = main_volume_rows(context, "list the volumes").value_or(std::vector<Volume>{});
        std::erase_if(
            rows, [&](const Volume& one) { return !std::ranges::contains(volumes, one.volume); });
        const bool is_final = arguments.purge || !std::ranges::all_of(rows, &Volume::recoverable);
        losses.push_back("remove volumes " + join(volumes, ", ") +
                         (is_final ? " and all their data"
                                   : ", whose data stays in the trash for up to 7 days"));
        const auto stale = removable_stale_copies(context, volumes);
        if (!stale) return failed(stale.error());
        if (!stale->empty()) losses.back() += ", including the stale copies " + join(*stale, ", ");
    }
    const auto sure = confirm(context, "take down project '" + project + "'", join(losses, "; "));
    if (!sure) return failed(sure.error());
    const auto done = remove_in_order(context, steps, detach);
    if (!done) return failed(done.error());
    remove_unused_route_secrets(context, project, steps);
    View view{json_of(done->answers), {}, done->text, {}};
    for (const auto& step : steps) {
        view.names.push_back(step.name);
    }
    print(view, context.flags.shape, context.world.out);
    context.world.out.flush();
    return see_off(context, project, arguments, volumes);
}

// Names the data that `down` deletes, and returns the anonymous volumes of the jobs.
std::vector<Volume> announce_deletions(Context& context, const std::vector<Job>& jobs,
                                       const std::vector<std::string>& named, bool purge) {
    auto anonymous = anonymous_volumes_of(context, column(jobs, &Job::name));
    if (!purge) warn_of_deleted_data(context, anonymous);
    if (!context.talkative() || (named.empty() && !purge)) return anonymous;
    auto volumes = main_volume_rows(context, "list the volumes").value_or(std::vector<Volume>{});
    std::erase_if(volumes,
                  [&](const Volume& one) { return std::ranges::count(named, one.volume) == 0; });
    add_sizes(context, volumes);
    if (purge) volumes.insert(volumes.end(), anonymous.begin(), anonymous.end());
    for (const auto& volume : volumes) {
        if (!may_have_data(volume)) continue;
        context.world.err << "to delete: volume " << printable(volume_with_size(volume)) << '\n';
    }
    return anonymous;
}

// The nodes have moved these volumes to their trash, or do so when the replicas have stopped.
Outcome<void> purge_anonymous_volumes(Context& context, const std::vector<Volume>& volumes,
                                      bool detach) {
    for (const auto& volume : volumes) {
        if (!volume.recoverable) continue;
        const auto purged =
            remove_volume(context, volume, {true, detach ? kLongestGrace : kRecordDelay});
        if (!purged && may_have_data(volume)) return failed(purged.error());
    }
    return {};
}

Outcome<Exit> down(Context& context, const DownArguments& arguments) {
    const auto& files = arguments.words.files;
    if (!files.empty() && is_service_argument(files.front()) &&
        manifest_files(files.front()).empty()) {
        return failed(
            {Exit::Failed, "take down '" + files.front() + "'",
             "no Compose file has that name, and 'down' removes a whole project",
             fmt::format("for a project: shoal down -p {0}; for one service: shoal rm PROJECT/{0}",
                         files.front())});
    }
    if (arguments.purge && !arguments.volumes)
        return failed({Exit::Usage, {}, "--purge needs --volumes", "shoal down -v --purge"});
    // A refusal of the volumes' nodes would come only after the project has stopped.
    if (arguments.purge && !check_token_may_read(context.client, {}, api::kListAccessTokens.path)) {
        return failed({Exit::Failed, "remove the project", "this token may not delete data at once",
                       "leave out --purge, or ask an administrator", Cause::TokenRefused});
    }
    const auto project = project_name(context, arguments.words);
    if (!project) return failed(project.error());
    auto existing = jobs_of_project(context, project->name);
    if (!existing) return failed(existing.error());
    for (Job& one : *existing) {  // One-off jobs lack the label, so that `up` leaves them alone.
        if (job::is_one_off(one.name)) one.labels[compose::kProjectLabel] = project->name;
    }
    if (!project->folder.empty()) {
        const auto same = check_folder(*existing, project->name, project->folder);
        if (!same) return failed(same.error());
    }
    const auto steps = plan_project({}, *existing, {}, project->name);
    if (!steps) return failed(steps.error());
    auto ours = *existing;
    std::erase_if(ours, [&](const Job& job) { return !belongs_to(job, project->name); });
    const auto volumes = arguments.volumes
                             ? project_volumes(context, arguments.words, *project, ours)
                             : Outcome<ProjectVolumes>{};
    if (!volumes) return failed(volumes.error());
    const auto anonymous = announce_deletions(context, ours, volumes->names, arguments.purge);
    warn_of_callers(context, column(ours, &Job::name));
    auto done = take_down(context, project->name, arguments, *steps, volumes->names);
    if (!done || *done != Exit::Ok) return done;
    if (arguments.purge) {
        const auto purged = purge_anonymous_volumes(context, anonymous, arguments.detach);
        if (!purged) return failed(purged.error());
    }
    if (volumes->kept) return failed(*volumes->kept);
    return done;
}

}  // namespace

void add_down_command(Program& program) {
    auto arguments = std::make_shared<DownArguments>();
    auto command = program.command(
        program.root(), "down", "remove all jobs of a project and wait until they have stopped",
        [arguments](Context& context) { return down(context, *arguments); }, {.acks = true});
    add_file_options(command, arguments->words);
    command.add_flag("-d,--detach", arguments->detach,
                     "do not wait for the containers, and so stop all services at once");
    command.add_flag(
        "-v,--volumes", arguments->volumes,
        "also move the project's volumes to the trash for 7 days, except external ones");
    command.add_flag("--purge", arguments->purge,
                     "with --volumes: delete their data at once; only for administrators");
}

}  // namespace shoal::cli
