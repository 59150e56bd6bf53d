#include "cli/deploy/project_warnings.h"

#include "cli/data/callers.h"
#include "cli/deploy/data_plan.h"
#include "cli/deploy/neighbours.h"
#include "cli/deploy/project_upgrade.h"
#include "cli/deploy/protection_notes.h"
#include "cli/deploy/volume_plan.h"
#include "cli/jobs/hooks.h"
#include "node/api/endpoints/secrets.h"
#include "node/compose/networks.h"
#include "node/compose/render.h"
#include "node/job/volume_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace shoal::cli {
namespace {

void warn_of_each(Context& context, const std::vector<std::string>& lines) {
    for (const auto& line : lines) {
        warn(context, line);
    }
}

// A secret that a job mounts already may be one that the access token cannot list.
void warn_of_missing_secrets(Context& context, const std::vector<Step>& steps) {
    std::set<std::string> missing;
    for (const auto& step : steps) {
        const auto names = column(step.job.secrets, &api::JobMount::source);
        missing.insert(names.begin(), names.end());
    }
    for (const auto& step : steps) {
        for (const auto& secret : step.there.secrets) {
            missing.erase(secret.source);
        }
    }
    if (missing.empty()) return;
    const auto stored = context.client.call(api::kListSecrets, {});
    if (!stored) return;
    for (const auto& secret : *stored) {
        missing.erase(secret.name);
    }
    for (const auto& name : missing) {
        warn(context, "secret '" + name + "' is not in 'shoal secret ls'; store it first");
    }
}

// The other projects that have used the volume, unless this project has used it too.
std::set<std::string> earlier_users(const std::vector<Volume>& volumes, const std::string& name,
                                    std::string_view project) {
    std::set<std::string> out;
    for (const auto& volume : volumes) {
        if (volume.volume == name) out.insert(volume.projects.begin(), volume.projects.end());
    }
    out.erase(job::kUnknownUsers);
    out.erase(job::kNoProject);
    if (out.contains(std::string{project})) out.clear();
    return out;
}

std::vector<std::string> volumes_of_other_projects(const std::vector<Step>& steps,
                                                   const std::vector<Volume>& volumes) {
    std::set<std::string> lines;
    for (const auto& step : steps) {
        if (step.kind == Step::Kind::Remove) continue;
        for (const auto& mount : step.job.mounts) {
            if (mount.type != "volume" || mount.external) continue;
            const auto users = earlier_users(volumes, mount.source, job::project_of(step.name));
            if (users.empty()) continue;
            lines.insert(
                fmt::format("volume {} has the data of project {}, and 'down -v' would "
                            "remove it; to share it, declare it with 'external: true'",
                            mount.source, *users.begin()));
        }
    }
    return {lines.begin(), lines.end()};
}

}  // namespace

void warn_of_project(Context& context, const compose::Project& project) {
    std::vector<Job> jobs;
    for (const auto& service : project.services) {
        if (service.job.container.ports.empty()) continue;
        jobs.emplace_back(compose::job_of(project, service, {}));
    }
    warn_of_each(context, ports_published_twice(jobs));
    for (const auto& warning : compose::widened_aliases(project)) {
        warn(context, compose::to_string({}, warning));
    }
}

void warn_of_plan(Context& context, const std::vector<Step>& all_steps) {
    // A hook job would repeat the warnings about the volumes of its service.
    auto steps = all_steps;
    std::erase_if(steps, [](const Step& step) { return !service_of_hook(step.job).empty(); });
    warn_of_each(context, closed_access(steps));
    warn_of_missing_secrets(context, steps);
    warn_of_abandoned_data(context, steps);
    warn_of_outgrown_files(context, steps);
    warn_of_callers(context, removed_jobs(steps));
    std::vector<Job> jobs;
    for (const auto& step : steps) {
        if (step.kind != Step::Kind::Remove) jobs.push_back(step.job);
    }
    warn_of_unmet_protection(context, jobs);
    const bool has_volumes = std::ranges::any_of(
        steps, [](const Step& step) { return !volume_mounts(step.job).empty(); });
    const bool has_ports =
        std::ranges::any_of(steps, [](const Step& step) { return !step.job.ports.empty(); });
    if (!has_volumes && !has_ports) return;
    const auto around = look_around(context);
    warn_of_each(context, collisions(steps, around));
    warn_of_each(context, ports_shared_with_others(steps, around));
    if (!has_volumes) return;
    const auto answer = fetch_volumes(context.client);
    const auto volumes = answer.value_or(std::vector<Volume>{});
    warn_of_each(context, volume_changes(steps, volumes));
    warn_of_each(context, volumes_of_other_projects(steps, volumes));
    if (answer) warn_of_each(context, missing_external_volumes(steps, volumes));
    warn_of_each(context, replicas_held_by_volumes(steps, around, volumes));
}

}  // namespace shoal::cli
