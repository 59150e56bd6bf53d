#include "cli/deploy/up_plan.h"

#include "cli/client/access_denial.h"
#include "cli/data/folder_edits.h"
#include "cli/deploy/neighbours.h"
#include "cli/deploy/project_upgrade.h"
#include "cli/deploy/stale_folders.h"
#include "cli/input/project_priority.h"
#include "cli/jobs/hooks.h"
#include "cli/manifests/helm_hooks.h"
#include "cli/manifests/helm_secrets.h"
#include "cli/manifests/manifest_upgrade.h"
#include "cli/text/text.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/render.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::cli {
namespace {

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

bool is_inactive_job(const compose::Project& project, const Job& job) {
    return std::ranges::any_of(project.inactive, [&](const auto& name) {
        const auto inactive = compose::job_name(project.name, name);
        return job.name == inactive || service_of_hook(job) == inactive;
    });
}

Outcome<void> check_project_directory(const ComposeFile& file, const std::vector<Job>& existing) {
    if (file.project.named_by != compose::NamedBy::Folder) return {};
    return check_folder(existing, file.project.name, file.folder);
}

// A job whose values are hidden from the access token would seem to differ from the file.
Outcome<void> check_comparable(Context& context, const std::vector<Step>& steps) {
    for (const auto& step : steps) {
        if (step.kind != Step::Kind::Change) continue;
        if (dump(step.there.json).find("\"(hidden)\"") == std::string::npos) continue;
        auto readable =
            check_token_may_read(context.client, "compare job '" + step.name + "' with the file",
                                 api::kDiffReleases.path_for(url_escaped(step.name)));
        if (!readable) return readable;
    }
    return {};
}

}  // namespace

Outcome<UpPlan> plan_up(Context& context, const ComposeFile& file, const ComposeWords& words,
                        const CanaryFlags& canary) {
    const auto& project = file.project;
    const bool by_folder = project.named_by == compose::NamedBy::Folder;
    const auto folder = by_folder ? file.folder : std::string{};
    auto existing = jobs_of_project(context, project.name);
    if (!existing) return failed(existing.error());
    auto services = compose::services_to_deploy(project);
    const auto prepared = check_project_directory(file, *existing);
    if (!prepared) return failed(prepared.error());
    set_probe_redirects(project.name, services, *existing);
    auto ttl = ttl_of_project(project, *existing);
    const FolderOwner owner{project.name, file.folder};
    std::vector<Json> wanted;
    std::set<std::string> copied;
    // In this order, no job is written before the jobs that it depends on.
    for (const auto& service : services) {
        auto job = with_stored_revision(compose::job_of(project, service, folder), *existing);
        job["ttl_ms"] = ttl.ms;
        if (!service.says_replicas) job = as_scaled(std::move(job), *existing, project.name);
        const auto kept = keep_written_files(context, service.travelling, owner, job);
        if (!kept) return failed(kept.error());
        copied.insert(kept->begin(), kept->end());
        wanted.push_back(std::move(job));
    }
    auto folders = settle_folders(context, wanted, owner);
    const auto unedited = folders.and_then([&](const auto& settled) {
        return refuse_edited_folders(context, "bring up project '" + project.name + "'", settled);
    });
    if (!unedited) return failed(unedited.error());
    warn_of_stale_folders(context, owner, wanted, *folders, copied);
    const auto all_existing = *existing;
    // Services that are in the file but not selected stay as they are.
    std::erase_if(*existing, [&](const Job& job) { return is_inactive_job(project, job); });
    const auto digests = digests_for(context, *existing);
    if (!digests) return failed(digests.error());
    for (auto& job : wanted) {
        keep_host_docker_socket(context, job, *existing);
        job = with_stored_image_volumes(std::move(job), *existing);
        job = with_released_cpus(std::move(job), *existing);
        job = with_stored_docker_names(std::move(job), *existing);
        job = with_released_companions(context, std::move(job), project, *existing, *digests);
        job = with_released_files(context, std::move(job), project, *existing, *digests);
    }
    apply_token_priorities(context, wanted, *existing);
    auto steps = plan_with_helm_hooks(context, project, wanted, *existing, *digests);
    if (!steps) return failed(steps.error());
    const auto readable = check_comparable(context, *steps);
    if (!readable) return failed(readable.error());
    warn_of_helm_secrets(context, project, *steps);
    start_exited_servers(*steps, all_existing);
    adopt_safe_defaults(*steps);
    keep_running_hooks(context, *steps);
    plan_hook_runs(*steps, context.world.wall());
    if (!words.services.empty()) keep_unselected_jobs(*steps);
    const auto canaries = plan_canaries(context, project, canary, *steps);
    if (!canaries) return failed(canaries.error());
    return UpPlan{std::move(*steps), std::move(*folders), std::move(ttl)};
}

Outcome<std::vector<std::string>> check_privileges(Context& context, const ComposeFile& file,
                                                   const std::string& wanted) {
    std::vector<std::string> lines;
    for (const auto& service : file.project.services) {
        for (const auto& problem : service.privileges) {
            lines.push_back(compose::to_string(file.file, problem));
        }
    }
    if (lines.empty()) return lines;
    const auto nodes = fetch_nodes(context.client, wanted);
    if (!nodes) return failed(nodes.error());
    if (allows_privileges(*nodes)) return std::vector<std::string>{};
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

}  // namespace shoal::cli
