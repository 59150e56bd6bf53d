// Prepares a target, and finds the backups in it.
#include "node/agent/secret_content.h"
#include "node/host/features/backups/actions.h"
#include "node/host/features/backups/cluster_export.h"
#include "placement/copies/copy_index.h"

#include <algorithm>

namespace shoal::host::backup {
namespace {

// The volumes with the task's name that may have backups.
Result<std::set<VolumeId>> matching_volumes(const Task& task) {
    auto found = task.worker->on_loop<std::set<VolumeId>>([&](Member& member) {
        const auto& view = member.cluster().view();
        std::set<VolumeId> out;
        for (const auto& [id, records] : placement::copy_index(view).backups()) {
            out.insert(id);
        }
        for (const auto& plan : plans(view)) {
            out.insert(plan.volumes.begin(), plan.volumes.end());
        }
        return out;
    });
    if (!found) return found;
    std::erase_if(*found, [&](const VolumeId& id) { return !is_named(id, task.volume); });
    if (found->empty() && !task.volume.empty()) {
        found->insert(parse_volume(task.volume).value_or(VolumeId{task.volume, 0}));
    }
    return found;
}

// Newest first.
Result<std::vector<Backup>> backups_of(const Task& task, const VolumeId& volume) {
    Words clusters = task.cluster.empty() ? task.target.origins : Words{};
    clusters.insert(clusters.begin(), task.cluster.empty() ? task.worker->cluster : task.cluster);
    std::vector<Backup> out;
    for (const auto& cluster : clusters) {
        const auto snapshots = task.repository(cluster, volume).snapshots();
        if (!snapshots && snapshots.error().code == Errc::NotFound) continue;
        if (!snapshots) return fail(snapshots.error());
        for (const auto& snapshot : *snapshots) {
            out.push_back({volume, cluster, snapshot});
        }
    }
    if (!out.empty()) return out;
    // A target that is not mounted must not look like one without backups.
    const auto present = task.exports().snapshots();
    if (!present) return fail(Errc::Io, present.error().detail);
    return out;
}

// NotFound: the run lacks a volume.
Result<std::vector<Backup>> complete_run(const Task& task, const Backup& first) {
    std::vector<Backup> run{first};
    for (const auto& name : first.snapshot.values("volume")) {
        const auto id = parse_volume(name);
        if (!id || *id == first.volume) continue;
        const auto all = task.repository(first.cluster, *id).snapshots();
        if (!all) return fail(all.error());
        const auto same = std::find_if(all->begin(), all->end(), [&](const Snapshot& one) {
            return one.run() == first.snapshot.run();
        });
        if (same == all->end()) return fail(Errc::NotFound, name);
        run.push_back({*id, first.cluster, *same});
    }
    return run;
}

}  // namespace

void Report::add(const Backup& backup) {
    backups.push_back({{"volume", job::to_string(backup.volume)},
                       {"id", backup.snapshot.id},
                       {"time", show_time(backup.snapshot.run())},
                       {"since", backup.snapshot.value("since")},
                       {"cluster", backup.cluster}});
}

void Report::add(const std::string& subject, const Result<json>& result) {
    if (!result) return problems.push_back(subject + ": " + result.error().detail);
    for (const auto& backup : result->value("backups", json::array())) {
        backups.push_back(backup);
    }
    for (const auto& note : result->value("notes", Words{})) {
        notes.push_back(note);
    }
    for (const auto& problem : result->value("problems", Words{})) {
        problems.push_back(problem);
    }
}

json Report::to_json() const {
    return {{"backups", backups}, {"notes", notes}, {"problems", problems}};
}

Result<json> init_target(const Task& task) {
    const auto existing = task.exports().snapshots();
    if (!existing && existing.error().code != Errc::NotFound) return fail(existing.error());
    if (!existing) {
        if (const auto made = task.exports().run({"init"}); !made) return fail(made.error());
    }
    Report report;
    const auto others = other_exports(task, existing.value_or(std::vector<Snapshot>{}));
    for (const auto& other : others) {
        report.notes.push_back("the target also has backups of " + describe_export(other));
    }
    const auto saved =
        task.worker->write(agent::secret_key(kTargetSecret), encode_target(task.target));
    if (!saved) return fail(saved.error());
    return report.to_json();
}

Result<json> list_backups(const Task& task) {
    const auto volumes = matching_volumes(task);
    if (!volumes) return fail(volumes.error());
    Report report;
    for (const auto& volume : *volumes) {
        const auto found = backups_of(task, volume);
        if (!found) report.add(job::to_string(volume), fail(found.error()));
        for (const auto& backup : found.value_or(std::vector<Backup>{})) {
            report.add(backup);
        }
    }
    if (report.backups.empty() && report.problems.empty()) {
        if (const auto exists = check_volume_exists(task); !exists) return fail(exists.error());
    }
    return report.to_json();
}

Result<void> check_volume_exists(const Task& task) {
    if (task.volume.empty()) return {};
    return task.worker->on_loop<void>([&](Member& member) -> Result<void> {
        for (const auto& [id, records] : member.cluster().view().volumes) {
            if (is_named(id, task.volume)) return {};
        }
        return fail(Errc::NotFound, "there is no volume '" + task.volume + "'; shoal volume ls");
    });
}

Result<VolumeId> named_volume(const Task& task) {
    const auto found = matching_volumes(task);
    if (!found) return fail(found.error());
    if (found->size() == 1) return *found->begin();
    return fail(Errc::Malformed,
                "name one of " + placement::show_volumes({found->begin(), found->end()}));
}

Result<std::vector<Backup>> find_run(const Task& task, const VolumeId& volume) {
    auto all = backups_of(task, volume);
    if (!all) return all;
    const auto name = "volume " + job::to_string(volume);
    if (!task.id.empty()) {
        std::erase_if(*all, [&](const Backup& one) { return one.snapshot.id != task.id; });
        if (all->empty()) {
            return fail(Errc::NotFound,
                        name + " has no backup with that ID; copy a whole ID from shoal backup ls");
        }
    }
    if (all->empty()) return fail(Errc::NotFound, name + " has no backup");
    if (!task.as.empty()) return std::vector{all->front()};
    for (const auto& backup : *all) {
        auto run = complete_run(task, backup);
        if (run || run.error().code != Errc::NotFound) return run;
    }
    return fail(Errc::Io, "the backup of " + name +
                              " lacks another volume of its group; --as restores it alone");
}

}  // namespace shoal::host::backup
