#include "node/host/features/backups/team_restore.h"

#include "node/access/volume_data.h"

#include <algorithm>
#include <set>

namespace shoal::host::backup {
namespace {

std::string without_index(const std::string& volume) {
    return parse_volume(volume).value_or(VolumeId{volume, 0}).name;
}

Result<void> check_team_backup(const ClusterView& cluster, const Task& task, const Backup& backup) {
    const auto& grant = task.caller.grant;
    const auto& name = backup.volume.name;
    const auto allowed = access::check_restore(grant, inventory_of(cluster), name,
                                               task.as.empty() ? name : without_index(task.as));
    if (!allowed) return allowed;
    const auto is_its_data = [&](WallTime since) {
        return show_time(since) == backup.snapshot.value("since");
    };
    if (std::ranges::any_of(access::own_lineages(cluster.view(), backup.volume), is_its_data))
        return {};
    return access::deny(grant, "restore a backup from before volume " +
                                   job::to_string(backup.volume) +
                                   " was created or replaced; an administrator is needed");
}

}  // namespace

Result<void> check_team_task(const ClusterView& cluster, const access::Grant& grant,
                             const std::string& action, const api::BackupRequest& body) {
    if (grant.is_admin()) return {};
    if (body.state || !body.cluster.empty() || (body.here && body.as.empty())) {
        return access::deny(
            grant, "use backups with --state, --cluster or --node; an administrator is needed");
    }
    if (action != "restore") return {};
    const auto volume = without_index(body.volume);
    return access::check_restore(grant, inventory_of(cluster), volume,
                                 body.as.empty() ? volume : without_index(body.as));
}

bool may_back_up(const ClusterView& cluster, const access::Grant& grant,
                 const std::vector<VolumeId>& volumes) {
    return grant.is_admin() || std::ranges::all_of(volumes, [&](const VolumeId& id) {
               return access::is_team_volume(grant, inventory_of(cluster), id.name);
           });
}

Result<json> deny_backup(const access::Grant& grant, const std::string& volume) {
    return access::deny(grant, "use the backups of the volume '" + volume +
                                   "', only those of its projects' own volumes that have data");
}

std::string unreadable_for_team(const VolumeId& volume) {
    return "no such backup of volume " + job::to_string(volume) +
           " can be read; an administrator can run 'shoal backup ls'";
}

Result<Lineages> team_lineages(const Task& task) {
    auto out = task.worker->on_loop<Lineages>([&](Member& member) {
        const auto& view = member.cluster().view();
        Lineages found;
        for (const auto& [id, records] : view.volumes) {
            if (!is_named(id, task.volume) ||
                !may_back_up(member.cluster(), task.caller.grant, {id}))
                continue;
            for (const WallTime since : access::own_lineages(view, id)) {
                found[id].insert(show_time(since));
            }
        }
        return found;
    });
    if (!out || !out->empty() || task.volume.empty()) return out;
    return fail(deny_backup(task.caller.grant, task.volume).error());
}

// Backups outlive their volume, and another project may have had a volume of the same name.
Result<Task> choose_team_backup(Task task, const VolumeId& volume) {
    const auto& grant = task.caller.grant;
    if (grant.is_admin()) return task;
    // The notes and errors of the search describe the target and other clusters.
    Report hidden;
    const auto run = find_run(task, volume, hidden);
    if (!run) return fail(run.error().code, unreadable_for_team(volume));
    const auto allowed = task.worker->on_loop<void>([&](Member& member) {
        Result<void> good;
        for (const Backup& backup : *run) {
            if (good) good = check_team_backup(member.cluster(), task, backup);
        }
        return good;
    });
    if (!allowed) return fail(allowed.error());
    const Snapshot& snapshot = run->front().snapshot;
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
