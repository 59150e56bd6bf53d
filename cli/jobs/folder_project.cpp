#include "cli/jobs/folder_project.h"

#include "cli/jobs/compose_file.h"
#include "cli/jobs/compose_place.h"
#include "cli/jobs/job.h"
#include "cli/jobs/manifest_files.h"
#include "cli/jobs/project_plan.h"
#include "node/compose/render.h"
#include "node/compose/yaml/yaml.h"

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

bool has_project(const std::vector<std::string>& jobs, const std::string& project) {
    const auto prefix = project + "/";
    return std::any_of(jobs.begin(), jobs.end(),
                       [&](const std::string& job) { return job.starts_with(prefix); });
}

bool lists_service(const compose::Value& root, const std::string& service) {
    const auto& services = compose::at(root, "services").members;
    return std::any_of(services.begin(), services.end(),
                       [&](const compose::Member& one) { return job_word(one.key) == service; });
}

bool declares_service(const compose::Source& source, const std::string& service) {
    if (const auto project = compose::load(source)) return lists_service(project->root, service);
    // The files may need variables that are not set for this command.
    auto files = source.overrides;
    files.push_back({source.name, source.text});
    return std::any_of(files.begin(), files.end(), [&](const compose::NamedText& file) {
        const auto roots = compose::parse_yaml_documents(file.text);
        return roots && std::any_of(roots->begin(), roots->end(), [&](const compose::Value& root) {
                   return lists_service(root, service);
               });
    });
}

// Whether `up -p` of these files would leave the job's image, command, environment and ports as
// they are.
bool matches_files(Context& context, compose::Source source, const Job& job) {
    source.project = value_in(job.labels, compose::kProjectLabel);
    source.services = {value_in(job.labels, compose::kServiceLabel)};
    const auto project = compose::load(source);
    const std::vector<Job> existing{job};
    const auto digests = digests_for(context, existing);
    if (!project || !digests) return false;
    std::vector<Json> wanted;
    for (const auto& service : project->services) {
        if (compose::job_name(project->name, service.name) != job.name) continue;
        wanted.push_back(compose::job_of(*project, service, {}));
    }
    const auto steps = plan_project(wanted, existing, *digests, project->name);
    if (wanted.empty() || !steps || steps->empty()) return false;
    const auto& differences = steps->front().differences;
    return std::ranges::none_of(differences, [](const auto& change) {
        const auto key = change.field.substr(0, change.field.find('.'));
        return key == "image" || key == "entrypoint" || key == "command" || key == "environment" ||
               key == "ports";
    });
}

// Only a project that is named after its folder has the folder as a label. One that was named with
// -p is recognized by its definition.
bool is_from_folder(Context& context, const ProjectName& project, const std::string& name) {
    const auto job = fetch_job(context.client, name);
    if (!job) return false;
    const auto folder = value_in(job->labels, compose::kFolderLabel);
    if (!folder.empty()) return folder == project.source->directory;
    return matches_files(context, *project.source, *job);
}

Outcome<ProjectName> project_of_folder(Context& context) {
    const auto place = find_compose_files(context, {});
    // Standard input belongs to the command.
    const bool has_files = place && std::count(place->files.begin(), place->files.end(), "-") == 0;
    return has_files ? project_name(context, {}) : Outcome<ProjectName>{};
}

}  // namespace

bool is_service_of_folder(Context& context, const std::string& service) {
    const auto source = project_of_folder(context).value_or(ProjectName{}).source;
    return source && declares_service(*source, service);
}

std::vector<std::string> jobs_in_folder_project(Context& context,
                                                const std::vector<std::string>& jobs,
                                                const std::string& service) {
    const auto variable = context.world.variable("COMPOSE_PROJECT_NAME");
    const auto project = project_of_folder(context);
    const bool of_manifests = project && project->source && has_manifests(*project->source);
    if (of_manifests && std::ranges::count(jobs, compose::job_name(project->name, service)) > 0) {
        return {compose::job_name(project->name, service)};
    }
    if (!project || !project->source || of_manifests) {
        if (variable.empty() || has_project(jobs, service)) return {};
        return {compose::job_name(variable, service)};
    }
    if (!declares_service(*project->source, service)) return {};
    auto own = compose::job_name(project->name, service);
    if (!variable.empty() || has_project(jobs, project->name)) return {own};
    const auto suffix = "/" + service;
    std::vector<std::string> renamed;
    for (const auto& job : jobs) {
        if (job.ends_with(suffix) && is_from_folder(context, *project, job)) renamed.push_back(job);
    }
    if (renamed.empty()) renamed.push_back(std::move(own));
    return renamed;
}

}  // namespace shoal::cli
