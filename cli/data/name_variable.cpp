#include "cli/data/name_variable.h"

#include "cli/data/host_folders.h"
#include "cli/text/text.h"
#include "node/base/ascii.h"
#include "node/compose/fields/mount_sources.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/pods.h"
#include "node/compose/render.h"
#include "node/job/volume_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>
#include <system_error>

namespace shoal::cli {
namespace {

// The signs that a project comes from a reading, from the weakest to the strongest.
enum class Trace : std::uint8_t {
    None,
    UnclaimedData,  // Data exists under its name, and nothing records who has used it.
    Setting,        // A job of the project has a value that only this reading gives.
    UsedData,
    MountedData,
};

// A volume or a host directory that has another name in each reading.
struct RenamedMount {
    job::Mount earlier{};
    job::Mount current{};
};

// By the service and the target. A copied file counts, because it is mounted once it was written
// to.
std::map<std::string, job::Mount> data_mounts(const compose::Project& project) {
    std::map<std::string, job::Mount> out;
    for (const auto& service : project.services) {
        for (const auto* mounts : {&service.job.container.mounts, &service.travelling}) {
            for (const auto& mount : *mounts) {
                if (mount.kind == job::MountKind::Volume || mount.kind == job::MountKind::Bind)
                    out[service.name + ":" + mount.target] = mount;
            }
        }
    }
    return out;
}

std::vector<RenamedMount> renamed_mounts(const TwoReadings& readings) {
    const auto current = data_mounts(readings.current);
    std::vector<RenamedMount> out;
    for (const auto& [place, mount] : data_mounts(readings.earlier)) {
        const auto other = current.find(place);
        if (other == current.end() || other->second.source == mount.source) continue;
        const auto is_same = [&source = mount.source](const RenamedMount& one) {
            return one.earlier.source == source;
        };
        if (std::ranges::none_of(out, is_same)) out.push_back({mount, other->second});
    }
    return out;
}

// The values of each job that a reading gives, by their JSON pointers.
std::map<std::string, Json> flat_jobs(const compose::Project& project) {
    std::map<std::string, Json> out;
    for (const auto& service : compose::services_to_deploy(project)) {
        out[compose::job_name(project.name, service.name)] =
            compose::job_of(project, service, {}).flatten();
    }
    return out;
}

// Whether a stored job agrees with `reading` in a place where that differs from `other`.
bool has_setting_of(const std::vector<Job>& jobs, const std::map<std::string, Json>& reading,
                    const std::map<std::string, Json>& other) {
    for (const auto& job : jobs) {
        if (!reading.contains(job.name) || !other.contains(job.name)) continue;
        const auto stored = job.json.flatten();
        const auto& ours = reading.at(job.name);
        const auto& theirs = other.at(job.name);
        for (const auto* flat : {&ours, &theirs}) {
            for (const auto& item : flat->items()) {
                const auto& value = member(ours, item.key());
                if (value != member(theirs, item.key()) && value == member(stored, item.key()))
                    return true;
            }
        }
    }
    return false;
}

struct StoredData {
    FolderOwner owner;
    const std::vector<Job>& jobs;
    std::vector<Volume> volumes;
    std::vector<ClusterNode> nodes;

    [[nodiscard]] Trace trace_of(const job::Mount& mount, const job::Mount& alternative) const {
        const bool is_folder = mount.kind == job::MountKind::Bind;
        const auto name = is_folder ? folder_volume(owner, mount.source) : mount.source;
        if (is_mounted(name) || is_mounted(mount.source)) return Trace::MountedData;
        auto out = Trace::None;
        for (const auto& volume : volumes) {
            if (volume.volume != name) continue;
            // The volume of a host directory has the name of its project in its own.
            if (is_folder || std::ranges::count(volume.projects, owner.project) > 0)
                return Trace::UsedData;
            if (volume.used && volume.projects.empty() && volume.slots.empty())
                out = Trace::UnclaimedData;
        }
        // "/srv//" is the parent of the directories of all projects.
        const bool is_parent =
            alternative.source.starts_with(compose::plain_path(mount.source) + "/");
        return is_folder && !is_parent && is_unclaimed_folder(mount) ? Trace::UnclaimedData : out;
    }

    [[nodiscard]] bool is_mounted(const std::string& source) const {
        return std::ranges::any_of(jobs, [&](const Job& job) {
            return std::ranges::count(job.mounts, source, &api::JobMount::source) > 0;
        });
    }

    // A directory under `--allow-bind` never becomes a volume.
    [[nodiscard]] bool is_unclaimed_folder(const job::Mount& mount) const {
        const auto allows = [&](const api::Node& node) {
            return job::forbidden_bind({mount}, node.binds).empty();
        };
        std::error_code error;
        return std::ranges::any_of(nodes, allows) &&
               !std::filesystem::is_empty(mount.source, error) && !error;
    }

    // Whether keeping the volume is a guess. Mounting it later does not turn a guess into proof.
    [[nodiscard]] bool is_guess(const job::Mount& mount) const {
        if (mount.kind != job::MountKind::Volume || mount.external) return false;
        if (is_mounted(mount.source)) return adopted_volumes(jobs).contains(mount.source);
        return std::ranges::any_of(volumes, [&](const Volume& one) {
            return one.volume == mount.source && one.used &&
                   one.projects != std::vector{owner.project};
        });
    }

    [[nodiscard]] bool may_be_leftover(const job::Mount& mount) const {
        return std::ranges::any_of(volumes, [&](const Volume& one) {
            const bool is_older =
                one.projects.empty() || one.projects.front() == job::kUnknownUsers;
            return one.used && is_older && (one.volume == mount.source || one.path == mount.source);
        });
    }
};

std::set<std::string> guessed_volumes(const StoredData& stored,
                                      const std::vector<RenamedMount>& renamed) {
    std::set<std::string> out;
    for (const auto& mount : renamed) {
        if (stored.is_guess(mount.earlier)) out.insert(mount.earlier.source);
    }
    return out;
}

std::string way_to_move(const RenamedMount& mount, const std::string& project) {
    const auto& from = mount.earlier.source;
    const auto& to = mount.current.source;
    const bool is_volume = mount.earlier.kind == job::MountKind::Volume;
    return fmt::format(
        "project {0} keeps {1} instead of {2}, because releases up to 0.4.0 did not set "
        "COMPOSE_PROJECT_NAME; other projects may use the same data. To move it, run 'shoal down' "
        "and {3}, and then 'shoal up' once with COMPOSE_PROJECT_NAME={0}",
        project, (is_volume ? "volume " : "") + from, to,
        is_volume ? fmt::format("'shoal volume restore {}.0 --as {}'", from, to)
                  : std::string{"copy the files"});
}

}  // namespace

std::set<std::string> adopted_volumes(const std::vector<Job>& jobs) {
    std::set<std::string> out;
    for (const auto& one : jobs) {
        const auto label = one.labels.find(job::kAdoptedVolumesLabel);
        if (label == one.labels.end()) continue;
        for (const auto name : split(label->second, ',')) {
            out.emplace(name);
        }
    }
    return out;
}

void label_adopted_volumes(const std::set<std::string>& adopted, compose::Project& project) {
    std::map<std::string, std::vector<std::string>> by_pod;
    for (const auto& service : project.services) {
        for (const auto& mount : service.job.container.mounts) {
            if (adopted.contains(mount.source)) by_pod[pod_name(service)].push_back(mount.source);
        }
    }
    for (auto& service : project.services) {
        if (const auto names = by_pod.find(service.name); names != by_pod.end())
            service.job.container.labels[job::kAdoptedVolumesLabel] = join(names->second, ",");
    }
}

Outcome<ReadingChoice> choose_reading(Context& context, const TwoReadings& readings,
                                      const std::vector<Job>& jobs) {
    const auto& project = readings.current.name;
    const auto renamed = renamed_mounts(readings);
    StoredData stored{{project, readings.folder}, jobs, {}, {}};
    if (!renamed.empty()) {
        auto volumes = fetch_volumes(context.client);
        if (!volumes) return failed(volumes.error());
        auto nodes = fetch_nodes(context.client);
        if (!nodes) return failed(nodes.error());
        stored.volumes = std::move(*volumes);
        stored.nodes = std::move(*nodes);
    }
    const auto earlier_jobs = flat_jobs(readings.earlier);
    const auto current_jobs = flat_jobs(readings.current);
    auto earlier = has_setting_of(jobs, earlier_jobs, current_jobs) ? Trace::Setting : Trace::None;
    auto current = has_setting_of(jobs, current_jobs, earlier_jobs) ? Trace::Setting : Trace::None;
    for (const auto& mount : renamed) {
        earlier = std::max(earlier, stored.trace_of(mount.earlier, mount.current));
        current = std::max(current, stored.trace_of(mount.current, mount.earlier));
    }
    const bool keeps = earlier > current;
    for (const auto& mount : renamed) {
        if (keeps) {
            warn(context, way_to_move(mount, project));
        } else if (current == Trace::None && stored.may_be_leftover(mount.earlier)) {
            warn(context, fmt::format("project {} starts with an empty {}; releases up to 0.4.0 "
                                      "would have mounted {}, which has other users",
                                      project, mount.current.source, mount.earlier.source));
        }
    }
    if (keeps && renamed.empty()) {
        warn(context,
             fmt::format("project {0} runs without its name in COMPOSE_PROJECT_NAME, as in "
                         "releases up to 0.4.0; to replace its containers, run 'shoal up' "
                         "once with COMPOSE_PROJECT_NAME={0}",
                         project));
    }
    return ReadingChoice{keeps, guessed_volumes(stored, renamed)};
}

}  // namespace shoal::cli
