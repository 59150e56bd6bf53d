#include "node/host/features/backups/team_restore.h"

#include "node/access/volume_data.h"

#include <set>

namespace shoal::host::backup {
namespace {

std::string without_index(const std::string& volume) {
    return parse_volume(volume).value_or(VolumeId{volume, 0}).name;
}

}  // namespace

Result<void> check_team_restore(const ClusterView& cluster, const access::Grant& grant,
                                const api::BackupRequest& body) {
    if (grant.is_admin()) return {};
    if (body.as.empty() || !body.cluster.empty()) {
        return access::deny(
            grant, "restore a backup without --as, or with --cluster; an administrator is needed");
    }
    return access::check_restore(grant, inventory_of(cluster), without_index(body.volume),
                                 without_index(body.as));
}

// Backups outlive their volume, and another project may have had a volume of the same name.
Result<Task> choose_team_backup(Task task, const VolumeId& volume) {
    const auto& grant = task.caller.grant;
    if (grant.is_admin()) return task;
    std::set<std::string> lineages;
    const auto allowed = task.worker->on_loop<void>([&](Member& member) {
        const auto& view = member.cluster().view();
        for (const WallTime since : access::own_lineages(view, volume)) {
            lineages.insert(show_time(since));
        }
        // An older holder would not record the owner of the new volume.
        if (view.is_below(view.holder(volume).value_or(view.self), kProjectReleaseLevel))
            task.here = true;
        return access::check_restore(grant, inventory_of(member.cluster()), volume.name,
                                     without_index(task.as));
    });
    if (!allowed) return fail(allowed.error());
    const auto name = "volume " + job::to_string(volume);
    // The notes and errors of the search describe the target and other clusters.
    Report hidden;
    const auto run = find_run(task, volume, hidden);
    if (!run) {
        return fail(run.error().code,
                    "no such backup of " + name +
                        " can be read; an administrator can run 'shoal backup ls'");
    }
    const Snapshot& snapshot = run->front().snapshot;
    if (!lineages.contains(snapshot.value("since"))) {
        return access::deny(grant, "restore a backup from before " + name +
                                       " was created or replaced; an administrator is needed");
    }
    task.id = snapshot.id;
    task.cluster = run->front().cluster;
    task.sources = {task.cluster};
    task.at.reset();
    return task;
}

Result<void> record_restored_owner(Worker& worker, const VolumeId& source, const VolumeId& target) {
    const auto owner = worker.on_loop<std::string>([&](Member& member) {
        return access::owner_of_restored(inventory_of(member.cluster()), source.name, target.name);
    });
    if (!owner) return fail(owner.error());
    if (owner->empty()) return {};
    return worker.write(volume_owner_key(target.name), to_blob(*owner));
}

}  // namespace shoal::host::backup
