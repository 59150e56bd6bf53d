// A moved volume does not record its directory, so the directory is recognized by the volume's
// name. That name is relative to the project's directory if the host directory lies below it.
#include "cli/deploy/stale_folders.h"

#include "cli/data/folder_edits.h"
#include "cli/data/volume_text.h"
#include "cli/jobs/project_plan.h"
#include "node/compose/fields/mount_sources.h"
#include "node/compose/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

namespace shoal::cli {
namespace {

// "/srv/a", "/srv"
std::vector<std::string> path_and_parents(std::string path) {
    std::vector<std::string> out;
    for (; path.starts_with('/'); path.erase(path.rfind('/'))) {
        out.push_back(path);
    }
    return out;
}

// The directory of the volume if it is `path` or above it; otherwise an empty string.
std::string folder_above(const FolderOwner& owner, const std::string& volume,
                         const std::string& path) {
    for (const auto& folder : path_and_parents(path)) {
        if (folder_volume(owner, folder) == volume) return folder;
    }
    return {};
}

// The same for a directory below `path`, provided that the name spells it exactly.
std::string folder_below(const FolderOwner& owner, const std::string& volume,
                         const std::string& path) {
    auto folder = volume.substr(owner.project.size() + 1);
    std::ranges::replace(folder, '-', '/');
    if (!folder.starts_with('/')) folder = compose::plain_path(owner.base + "/" + folder);
    return folder_volume(owner, folder) == volume && folder.starts_with(path + "/") ? folder : "";
}

// Only a project that is named after its directory records that directory.
std::string project_directory(Context& context, const std::string& project) {
    for (const auto& job : jobs_of_project(context, project).value_or(std::vector<Job>{})) {
        auto folder = value_in(job.labels, compose::kFolderLabel);
        if (!folder.empty()) return folder;
    }
    return {};
}

// Whether the volume is known to come from another directory. A move by 0.3.0 has left no record.
bool has_other_original(Context& context, const std::string& volume, const std::string& folder) {
    const auto paths = original_paths(context, volume);
    return !paths.empty() && std::ranges::none_of(paths, [&](const std::string& path) {
        std::error_code ignored;
        return path == folder || std::filesystem::equivalent(path, folder, ignored);
    });
}

class MovedFolder {
public:
    MovedFolder(Context& context, const FolderOwner& asking, const Volume& row)
        : volume_(row.volume) {
        const auto dots = volume_.find("..-");  // `run` names a directory after a node.
        owner_.project =
            volume_.substr(0, dots == std::string::npos ? volume_.find('.') : dots + 1);
        is_relative_ = !volume_.starts_with(owner_.project + ".-");
        if (!is_relative_) return;
        owner_.base = owner_.project == asking.project ? asking.base
                                                       : project_directory(context, owner_.project);
    }

    // `may_guess`: also warn if only the end of the path is known to match.
    [[nodiscard]] std::optional<std::string> warning(Context& context, const std::string& path,
                                                     bool may_guess) const {
        if (!is_relative_ || !owner_.base.empty()) {
            auto folder = folder_above(owner_, volume_, path);
            if (folder.empty()) folder = folder_below(owner_, volume_, path);
            if (folder.empty()) return std::nullopt;
            return fmt::format("the mount of {} sees stale data: the host directory {} {}", path,
                               folder, advice());
        }
        if (!may_guess) return std::nullopt;
        for (const auto& base : path_and_parents(path)) {
            const auto folder = folder_above({owner_.project, base}, volume_, path);
            if (folder.empty() || has_other_original(context, volume_, folder)) continue;
            return fmt::format(
                "if project {} was brought up from {}, the mount of {} sees stale data: the host "
                "directory {} {}",
                owner_.project, base, path, folder, advice());
        }
        return std::nullopt;
    }

private:
    [[nodiscard]] std::string advice() const {
        return fmt::format(
            "has moved to volume {0}.0; for the current data, mount that volume instead: "
            "'-v {0}:TARGET', or in a Compose file a volume with '{{name: {0}, external: true}}'",
            volume_);
    }

    std::string volume_;
    FolderOwner owner_{};
    bool is_relative_ = false;
};

// Each path that is read from a host, and whether it is not yet the directory of a volume.
std::map<std::string, bool> paths_read(const std::vector<Json>& jobs,
                                       const std::vector<HostFolder>& folders,
                                       const std::set<std::string>& copied) {
    std::map<std::string, bool> out;
    for (const auto& path : copied) {
        out[path] = true;
    }
    for (const auto& job : read_list<Job>(jobs)) {
        for (const auto& mount : job.mounts) {
            if (mount.type == "bind") out[mount.source] = true;
        }
    }
    for (const auto& folder : folders) {
        if (!folder.moved) out[folder.path] = folder.is_new();
    }
    return out;
}

}  // namespace

void warn_of_stale_folders(Context& context, const FolderOwner& owner,
                           const std::vector<Json>& jobs, const std::vector<HostFolder>& folders,
                           const std::set<std::string>& copied) {
    const auto paths = paths_read(jobs, folders, copied);
    if (paths.empty()) return;
    const auto volumes = fetch_volumes(context.client);
    if (!volumes) return;
    for (const auto& row : *volumes) {
        const bool has_folder_name = row.volume.find('.') != std::string::npos;
        if (!has_folder_name || !is_main_row(row) || !row.path.empty()) continue;
        const MovedFolder moved{context, owner, row};
        for (const auto& [path, is_new] : paths) {
            if (const auto text = moved.warning(context, path, is_new)) warn(context, *text);
        }
    }
}

}  // namespace shoal::cli
