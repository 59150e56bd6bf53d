#include "cli/deploy/project_volumes.h"

#include "cli/data/name_variable.h"
#include "cli/data/volume.h"
#include "cli/jobs/job.h"
#include "cli/jobs/manifest_files.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::cli {
namespace {

using VolumeNames = std::set<std::string>;

VolumeNames declared_volumes(const compose::Project& project) {
    VolumeNames out;
    const auto prefix = project.name + "_";
    for (const auto& volume : compose::at(project.root, "volumes").members) {
        const auto& external = compose::at(volume.value, "external");
        if (compose::is_said(external) && !external.is_truth(false)) continue;
        const auto& name = compose::at(volume.value, "name").text;
        out.insert(name.empty() ? prefix + volume.key : name);
    }
    // The mounts add anonymous volumes, and names whose templates are filled in.
    for (const auto& service : project.services) {
        for (const auto& mount : service.job.container.mounts) {
            if (mount.kind == job::MountKind::Volume && !mount.external) out.insert(mount.source);
        }
    }
    return out;
}

// The volumes that the project alone has used under the names of the releases up to 0.4.0, which
// did not set COMPOSE_PROJECT_NAME.
VolumeNames volumes_of_earlier_reading(compose::Source source, const VolumeNames& current,
                                       const std::vector<Volume>& volumes) {
    source.sets_name_variable = false;
    const auto loaded = load_project(source);
    const auto declared = loaded ? declared_volumes(*loaded) : VolumeNames{};
    VolumeNames out;
    for (const auto& volume : volumes) {
        const auto& name = volume.volume;
        if (declared.contains(name) && !current.contains(name) &&
            volume.projects == std::vector{source.project}) {
            out.insert(name);
        }
    }
    // A name is removed with the volumes of all its replicas.
    for (const auto& volume : volumes) {
        if (volume.used && volume.projects != std::vector{source.project}) out.erase(volume.volume);
    }
    return out;
}

// Returns nothing if no Compose file can be read.
std::optional<VolumeNames> volumes_in_files(Context& context, ComposeWords words,
                                            const ProjectName& project,
                                            const std::vector<Volume>& volumes) {
    words.project.clear();
    const auto own = project.source ? Outcome<ProjectName>{project} : project_name(context, words);
    if (!own || !own->source) return std::nullopt;
    auto source = *own->source;
    source.project = project.name;
    const auto loaded = load_project(source);
    if (!loaded) return std::nullopt;
    auto out = declared_volumes(*loaded);
    out.merge(volumes_of_earlier_reading(source, out, volumes));
    if (own->name == project.name) return out;
    // A volume with a fixed name may hold the data of the project that the file itself names.
    const auto prefix = project.name + "_";
    std::erase_if(out, [&](const std::string& name) { return !name.starts_with(prefix); });
    return out;
}

// The volumes that exist, without folders of the host and those that go with their job.
VolumeNames stored_volumes(const std::vector<Volume>& volumes) {
    VolumeNames out;
    for (const auto& volume : volumes) {
        if (!volume.path.empty() || !volume.job.empty()) continue;
        out.insert(volume.volume);
    }
    return out;
}

// The mounts of a job do not list its anonymous volumes.
std::vector<std::string> spare_anonymous(const std::vector<std::string>& own_names,
                                         const std::vector<Volume>& volumes, VolumeNames& names) {
    std::vector<std::string> out;
    for (const auto& volume : volumes) {
        const auto& owner = volume.job;
        const auto& name = volume.volume;
        if (owner.empty() || std::ranges::count(own_names, owner) > 0 || names.erase(name) == 0)
            continue;
        out.push_back(fmt::format("volume {} stays, because it belongs to job '{}'", name, owner));
    }
    return out;
}

void spare_adopted(Context& context, const std::vector<Job>& jobs, VolumeNames& names) {
    for (const auto& name : adopted_volumes(jobs)) {
        if (names.erase(name) == 0) continue;
        warn(context, fmt::format("volume {0} stays, because it may have had other users before "
                                  "this project; to remove it: shoal volume rm {0}",
                                  printable(name)));
    }
}

// Takes the volumes that other jobs own or mount out of `names`, and returns a line for each.
Outcome<std::vector<std::string>> spare_shared(Context& context, const std::vector<Job>& own,
                                               const std::vector<Volume>& volumes,
                                               VolumeNames& names) {
    const auto all = fetch_jobs(context.client);
    if (!all) return failed(all.error());
    const auto own_names = column(own, &Job::name);
    auto out = spare_anonymous(own_names, volumes, names);
    for (const auto& name : column(*all, &JobLine::name)) {
        if (names.empty() || std::ranges::count(own_names, name) > 0) continue;
        const auto job = fetch_job(context.client, name, "inspect " + name);
        if (!job && job.error().cause == Cause::NoSuchJob) continue;
        if (!job) return failed(job.error());
        for (const auto& mount : job->mounts) {
            const auto& volume = mount.source;
            if (names.erase(volume) == 0) continue;
            out.push_back(fmt::format("volume {} stays, because job '{}' mounts it", volume, name));
        }
    }
    return out;
}

}  // namespace

Outcome<ProjectVolumes> project_volumes(Context& context, ComposeWords words,
                                        const ProjectName& project, const std::vector<Job>& jobs) {
    const auto volumes = fetch_volumes(context.client, "find the volumes of the project");
    if (!volumes) return failed(volumes.error());
    const auto declared = volumes_in_files(context, std::move(words), project, *volumes);
    const auto mounted = volumes_of_jobs(jobs);
    VolumeNames names{mounted.begin(), mounted.end()};
    const auto prefix = project.name + "_";
    std::vector<std::string> unknown;
    for (const auto& name : stored_volumes(*volumes)) {
        if (declared && declared->contains(name)) names.insert(name);
        if (!declared && !names.contains(name) && name.starts_with(prefix)) unknown.push_back(name);
    }
    spare_adopted(context, jobs, names);
    const auto shared = spare_shared(context, jobs, *volumes, names);
    if (!shared) return failed(shared.error());
    ProjectVolumes out{.names = {names.begin(), names.end()}};
    const auto wanted = "remove all volumes of project '" + project.name + "'";
    if (!shared->empty()) {
        out.kept = Failure{Exit::Conflict, wanted, join(*shared, "\n"), "shoal volume ls"};
    }
    if (unknown.empty()) return out;
    const auto why =
        "these volumes were kept, because no readable file shows that they belong to the "
        "project: " +
        join(unknown, ", ");
    if (jobs.empty()) {
        return failed({Exit::Failed, wanted, why,
                       "shoal config shows what is wrong with the file; or shoal volume rm NAME"});
    }
    warn(context, printable(why));
    return out;
}

}  // namespace shoal::cli
