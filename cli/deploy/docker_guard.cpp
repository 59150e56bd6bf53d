#include "cli/deploy/docker_guard.h"

#include "cli/jobs/hooks.h"
#include "cli/jobs/settling.h"
#include "cli/nodes/docker_writers.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace shoal::cli {
namespace {

// The job's volumes, and the host directories that it writes to. A stopped job has none.
std::set<std::string> data_sources(const Job& job, const std::vector<HostFolder>& folders) {
    std::set<std::string> sources;
    if (!is_global(job) && member(job.json, "replicas") == 0) return sources;
    for (const auto& mount : job.mounts) {
        if (mount.type != "bind" && mount.type != "volume") continue;
        const bool is_directory =
            mount.type == "bind" ||
            std::ranges::count(folders, mount.source, &HostFolder::volume) > 0;
        if (!is_directory || !mount.read_only) sources.insert(mount.source);
    }
    return sources;
}

void add_new_sources(const Step& step, const std::vector<HostFolder>& folders,
                     api::DockerCheck& query) {
    auto in_use = data_sources(step.there, folders);
    if (step.kind == Step::Kind::Start) in_use.clear();
    for (const auto& source : data_sources(step.job, folders)) {
        const auto folder = std::ranges::find(folders, source, &HostFolder::volume);
        if (folder != folders.end() && folder->is_new()) {
            query.paths.push_back(folder->path);
        } else if (!in_use.contains(source)) {
            (source.starts_with('/') ? query.paths : query.volumes).push_back(source);
        }
    }
}

api::DockerCheck docker_query(const FolderOwner& owner, const std::vector<Step>& steps,
                              const std::vector<HostFolder>& folders) {
    api::DockerCheck query{.project = owner.project, .directory = owner.base};
    for (const auto& step : steps) {
        // A hook job has the mounts of its service, and runs again with each release.
        if (step.kind == Step::Kind::Remove || !service_of_hook(step.job).empty()) continue;
        add_new_sources(step, folders, query);
    }
    return query;
}

void warn_of_unchecked_docker(Context& context, const std::string& problem) {
    if (!problem.empty()) warn(context, "Docker's containers were not fully checked: " + problem);
}

void warn_of_idle_volumes(Context& context, const std::map<std::string, std::string>& volumes) {
    for (const auto& [name, path] : volumes) {
        warn(context, fmt::format("Docker's volume {} has data that shoal's volume of that name "
                                  "lacks; without 'up --from-docker' or 'volume import' it is not "
                                  "copied, and stays in {}",
                                  name, path));
    }
}

// The jobs would start with empty volumes.
Outcome<void> check_unfinished_imports(const DockerGuard& guard, const api::DockerReport& report) {
    for (const auto& name : report.importing) {
        if (guard.taken_over && name == guard.owner.project) continue;
        return failed(
            {Exit::Conflict, guard.wanted, "the import of " + name + " is unfinished",
             "repeat its command to finish it, or run: shoal volume import --cancel " + name});
    }
    return {};
}

Outcome<void> check_docker_writers(Context& context, const DockerGuard& guard,
                                   const api::DockerReport& report) {
    std::vector<api::DockerWriter> blocking;
    std::vector<std::string> lines;
    for (const auto& writer : report.writers) {
        if (guard.taken_over && std::ranges::count(*guard.taken_over, writer.container) != 0)
            continue;
        const auto line = describe_docker_writer(writer);
        if (!writer.blocks) {
            warn(context, line);
        } else if (guard.dry_run) {
            warn(context, "'up' would be refused: " + line);
        } else {
            blocking.push_back(writer);
            lines.push_back(line);
        }
    }
    if (blocking.empty()) return {};
    const bool can_import = !guard.owner.project.empty() && !guard.taken_over;
    return failed(
        {Exit::Conflict, guard.wanted, join(lines, "\n"),
         (can_import ? "add --from-docker to take the project over with its data; or " : "") +
             docker_stop_commands(blocking) + "; or, if both may run, add --ignore-docker"});
}

}  // namespace

Outcome<void> guard_against_docker(Context& context, const DockerGuard& guard,
                                   const std::vector<Step>& steps,
                                   const std::vector<HostFolder>& folders) {
    const auto query = docker_query(guard.owner, steps, folders);
    // A project that is being imported may have all its data in the volumes that its images
    // declare.
    const bool is_new_project =
        !guard.owner.project.empty() &&
        std::ranges::count(steps, Step::Kind::Create, &Step::kind) == std::ssize(steps);
    if (query.paths.empty() && query.volumes.empty() && !is_new_project) return {};
    const auto report = ask_about_docker(context, query);
    if (!report) {
        // The node may have no Docker at all, and only a host directory can get a second writer.
        if (!query.paths.empty() || !folders.empty()) {
            warn_of_unchecked_docker(context, report.error().happened);
        }
        return {};
    }
    warn_of_unchecked_docker(context, report->problem);
    if (!guard.taken_over) warn_of_idle_volumes(context, report->idle_volumes);
    return check_unfinished_imports(guard, *report).and_then([&] {
        return check_docker_writers(context, guard, *report);
    });
}

}  // namespace shoal::cli
