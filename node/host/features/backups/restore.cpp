// Restores one group into a new copy, and makes that copy current.
#include "node/host/copies/copies.h"
#include "node/host/copies/originals.h"
#include "node/host/features/backups/actions.h"
#include "node/host/features/backups/install.h"
#include "node/host/features/backups/link_targets.h"
#include "node/host/features/backups/team_restore.h"
#include "node/platform/sys/files.h"
#include "node/volumes/copier/system.h"
#include "node/volumes/directories.h"
#include "placement/rules/copy_queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <sys/stat.h>

namespace shoal::host::backup {
namespace {

using Volumes = std::vector<VolumeId>;

// The excluded volumes that have to arrive empty, because their group changes its node.
Result<Volumes> volumes_to_empty(const placement::View& view, const Volumes& restored) {
    std::set<VolumeId> others;
    for (const auto& id : restored) {
        const auto holder = view.holder(id);
        if (!holder || *holder == view.self) continue;
        const auto group = placement::group_around(view, *holder, id);
        others.insert(group.begin(), group.end());
    }
    for (const auto& id : restored) {
        others.erase(id);
    }
    for (const auto& id : others) {
        if (is_excluded(view, id)) continue;
        return fail(Errc::Conflict,
                    fmt::format("the backup lacks {}, which is in the group now; restore on {}, "
                                "or use --as",
                                job::to_string(id), view.name_of(*view.holder(id))));
    }
    return Volumes{others.begin(), others.end()};
}

// Replicas would wait for an excluded volume of which only copies are left.
void add_lost_volumes(const placement::View& view, const Snapshot& snapshot, Volumes& emptied) {
    std::set<VolumeId> lost;
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        for (const auto& volume : copy.volumes) {
            if (!view.holder(volume.id)) lost.insert(volume.id);
        }
    }
    for (const auto& id : lost) {
        if (!snapshot.value("excluded:" + job::to_string(id)).empty()) emptied.push_back(id);
    }
}

Result<Volumes> check_restore(const Task& task, const Snapshot& snapshot, const Volumes& restored) {
    return task.worker->on_loop<Volumes>([&](Member& member) -> Result<Volumes> {
        const auto& view = member.cluster().view();
        const auto& first = restored.front();
        if (!task.as.empty() &&
            (view.holder(first) || !placement::copy_index(view).copies_of(first).empty())) {
            return fail(Errc::Conflict, "volume " + job::to_string(first) + " exists already");
        }
        const auto unfit = placement::unfit_for_group(view, view.self, restored);
        if (!unfit.empty() && !placement::holds_all(view, view.self, restored)) {
            return fail(Errc::Conflict,
                        view.name_of(view.self) + " " + unfit + "; choose a node with --node");
        }
        auto emptied = volumes_to_empty(view, restored);
        if (emptied && task.as.empty()) add_lost_volumes(view, snapshot, *emptied);
        return emptied;
    });
}

// The excluded volumes of the group whose directories this node has lost. Replicas would wait for
// them, because a used volume is never created again.
Result<Volumes> missing_excluded_volumes(const Task& task, const Volumes& restored) {
    std::string root;
    auto excluded = task.worker->on_loop<Volumes>([&](Member& member) {
        root = member.birth().volume_path;
        const auto& view = member.cluster().view();
        if (view.holder(restored.front()) != view.self) return Volumes{};
        auto group = placement::group_around(view, view.self, restored.front());
        std::erase_if(group, [&](const VolumeId& id) {
            return !is_excluded(view, id) || std::ranges::count(restored, id) > 0;
        });
        return group;
    });
    if (excluded) {
        std::erase_if(*excluded, [&](const VolumeId& id) { return volumes::is_there(root, id); });
    }
    return excluded;
}

// `attributes` is "UID GID MODE", or empty if the backup does not know the volume.
Result<void> make_empty_root(const std::string& path, const std::string& attributes) {
    uid_t owner = ::geteuid();
    gid_t group = ::getegid();
    mode_t mode = 0755;
    std::istringstream{attributes} >> owner >> group >> mode;
    if (::mkdir(path.c_str(), 0700) != 0 || ::chown(path.c_str(), owner, group) != 0 ||
        ::chmod(path.c_str(), mode) != 0) {
        return fail(io_error("creating", path));
    }
    return {};
}

// A doubtful link fails the command, but the volume is installed, because its other files are
// needed.
Result<void> download_volume(const Task& task, const Backup& backup, const std::string& path,
                             Report& report) {
    auto done = task.repository(backup.cluster, backup.volume).restore(backup.snapshot.id, path);
    if (!done) return done;
    const auto doubtful = repair_links(path, backup.snapshot);
    if (doubtful.empty()) return {};
    report.problems.push_back(fmt::format(
        "volume {} is restored, but symbolic links may have a wrong target, because restic has "
        "replaced the bytes that are not UTF-8 with U+FFFD: {} ({} in all)",
        job::to_string(backup.volume), copier::printable(doubtful.front()), doubtful.size()));
    return {};
}

// In the cluster that has made a backup, the node of a host directory records that directory
// itself.
void adopt_originals(const Task& task, const std::vector<Backup>& run) {
    if (!task.as.empty() || run.front().cluster == task.worker->cluster) return;
    const auto root = task.worker->on_loop<std::string>(
        [](Member& member) { return member.birth().volume_path; });
    if (!root) return;
    for (const auto& backup : run) {
        copies::adopt_original(*root, backup.volume,
                               bytes_of_hex(backup.snapshot.value("directory")));
    }
}

Result<json> restore_here(const Task& task, const std::vector<Backup>& run, Report& report) {
    Volumes restored;
    for (const auto& backup : run) {
        restored.push_back(backup.volume);
    }
    if (!task.as.empty()) restored = {parse_volume(task.as).value_or(VolumeId{task.as, 0})};
    const auto good = check_restore(task, run[0].snapshot, restored);
    if (!good) return fail(good.error());
    for (std::size_t i = 0; i < run.size(); ++i) {
        report.add({restored[i], run[i].cluster, run[i].snapshot});
    }
    if (task.dry_run) return report.to_json();
    const Scratch scratch{*task.worker};
    const auto parent = scratch.path + "/volumes/";
    if (::mkdir(parent.c_str(), 0700) != 0) return fail(io_error("creating", parent));
    for (std::size_t i = 0; i < run.size(); ++i) {
        const auto done =
            download_volume(task, run[i], parent + job::to_string(restored[i]), report);
        if (!done) return fail(done.error());
    }
    // The download may have taken hours.
    auto emptied = check_restore(task, run[0].snapshot, restored);
    if (!emptied) return fail(emptied.error());
    const auto missing = missing_excluded_volumes(task, restored);
    if (!missing) return fail(missing.error());
    emptied->insert(emptied->end(), missing->begin(), missing->end());
    for (const auto& id : *emptied) {
        const auto name = job::to_string(id);
        const auto made = make_empty_root(parent + name, run[0].snapshot.value("excluded:" + name));
        if (!made) return fail(made.error());
        restored.push_back(id);
        report.notes.push_back(
            fmt::format("volume {} is excluded from backups, and starts empty", name));
    }
    const auto installed =
        record_restored_owner(*task.worker, run[0].volume, restored.front()).and_then([&] {
            return install_volumes(
                *task.worker, scratch.path,
                {.volumes = restored, .copy = copies::Copies::new_id(), .force = true});
        });
    if (!installed) return fail(installed.error());
    adopt_originals(task, run);
    return report.to_json();
}

}  // namespace

Result<json> run_at_holder(const Task& task, const VolumeId& volume,
                           const api::Operation& operation) {
    const auto node = task.worker->on_loop<NodeId>([&](Member& member) {
        const auto& view = member.cluster().view();
        const auto holder = view.holder(volume);
        return holder && view.is_present(*holder) ? *holder : view.self;
    });
    if (!node) return fail(node.error());
    return task.worker->run_at(*node, operation,
                               {.volume = job::to_string(volume),
                                .id = task.id,
                                .at = task.at ? show_time(*task.at) : "",
                                .as = task.as,
                                .cluster = task.cluster,
                                .dry_run = task.dry_run});
}

Result<json> restore_group(const Task& task) {
    const auto volume = named_volume(task);
    if (!volume) return fail(volume.error());
    const auto chosen = choose_team_backup(task, *volume);
    if (!chosen) return fail(chosen.error());
    if (!chosen->here) return run_at_holder(*chosen, *volume, api::kRestoreBackup);
    Report report;
    const auto run = find_run(*chosen, *volume, report);
    if (!run) return fail(run.error());
    return restore_here(*chosen, *run, report);
}

}  // namespace shoal::host::backup
