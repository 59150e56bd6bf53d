// Prepares a target, and finds the backups in it.
#include "node/agent/secret_content.h"
#include "node/base/level.h"
#include "node/host/features/backups/actions.h"
#include "node/host/features/backups/cluster_export.h"
#include "node/host/features/backups/history.h"
#include "node/host/features/backups/team_restore.h"
#include "placement/model/backup_default.h"
#include "placement/model/copy_index.h"
#include "placement/model/level.h"
#include "placement/model/state_backup.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

using Backups = std::vector<Backup>;

std::string describe_other_data(const Snapshot& chosen, const Snapshot& other) {
    const auto since = other.value("since");
    if (since.empty() || since > chosen.value("since")) {
        return fmt::format("has backups that may hold other data than {}; the newest of them",
                           chosen.id);
    }
    return fmt::format(
        "was created again or replaced at {}, before its backup {}; the newest backup of its "
        "earlier data (since {})",
        chosen.value("since"), chosen.id, since);
}

// Reads each repository at most once, and notes in the report what the user would not expect.
class Catalog {
public:
    Catalog(const Task& task, Report& report) : task_(task), report_(report) {}

    const Result<std::vector<Snapshot>>& exports() {
        if (!exports_) exports_.emplace(task_.exports().snapshots());
        return *exports_;
    }

    // The volumes with the task's name that may have backups. Only the target knows removed ones.
    Result<std::set<VolumeId>> volumes(bool with_removed) {
        auto found = task_.worker->on_loop<std::set<VolumeId>>([&](Member& member) {
            const auto& view = member.cluster().view();
            std::set<VolumeId> out;
            for (const auto& [id, records] : placement::copy_index(view).backups()) {
                if (id != placement::state_backup_id()) out.insert(id);
            }
            for (const auto& plan : plans(view)) {
                out.insert(plan.volumes.begin(), plan.volumes.end());
            }
            return out;
        });
        if (!found) return found;
        for (const auto& cluster : task_.sources) {
            if (with_removed && exports()) found->merge(listed_volumes(*exports(), cluster));
        }
        std::erase_if(*found, [&](const VolumeId& id) { return !is_named(id, task_.volume); });
        if (found->empty() && with_removed && !task_.volume.empty()) {
            found->insert(parse_volume(task_.volume).value_or(VolumeId{task_.volume, 0}));
        }
        return found;
    }

    // Newest first.
    const Result<Backups>& backups_of(const VolumeId& volume) {
        if (!backups_.contains(volume)) backups_.emplace(volume, read(volume));
        return backups_.at(volume);
    }

    // NotFound: the run lacks a volume, which the error names.
    Result<Backups> complete_run(const Backup& first) {
        Backups run{first};
        for (const auto& name : first.snapshot.values("volume")) {
            const auto id = parse_volume(name);
            if (!id || *id == first.volume) continue;
            const auto& all = backups_of(*id);
            if (!all) return all;
            const auto same = std::find_if(all->begin(), all->end(), [&](const Backup& one) {
                return one.cluster == first.cluster && one.snapshot.run() == first.snapshot.run();
            });
            if (same == all->end()) return fail(Errc::NotFound, name);
            run.push_back(*same);
        }
        return run;
    }

    // The newest backup may be that of an empty volume, which has replaced a lost one.
    void note_earlier_data(const Backup& chosen) {
        constexpr std::size_t kEarlierMax = 3;
        const auto name = job::to_string(chosen.volume);
        std::set<std::string> seen{chosen.snapshot.value("since")};
        for (const auto& one : *backups_of(chosen.volume)) {
            if (!task_.admits(one.snapshot)) continue;
            if (seen.size() > kEarlierMax || !seen.insert(one.snapshot.value("since")).second) {
                continue;
            }
            report_.note(fmt::format(
                "volume {0} {1} is from {2}: shoal backup restore {0} --id {3}{4}", name,
                describe_other_data(chosen.snapshot, one.snapshot), show_time(one.snapshot.run()),
                one.snapshot.id, task_.cluster.empty() ? "" : " --cluster " + task_.cluster));
        }
    }

    void note_earlier_data(const Backups& run) {
        for (const auto& backup : run) {
            note_earlier_data(backup);
        }
    }

    void note_other_clusters() {
        if (!exports()) return;
        for (const auto& other : other_exports(task_, *exports())) {
            const auto cluster = other.value("cluster");
            if (std::ranges::count(task_.sources, cluster) != 0) continue;
            report_.note(
                fmt::format("the target also has backups of {}; shoal backup ls --cluster {}",
                            describe_export(other), cluster));
        }
    }

    void note_latest_export() {
        if (!exports()) return;
        const auto latest = std::ranges::find_if(*exports(), [&](const Snapshot& one) {
            return one.is_export() && one.value("cluster") == task_.sources.front();
        });
        report_.note(latest == exports()->end() ? "the jobs, values and secrets have no backup"
                                                : "the jobs, values and secrets were saved at " +
                                                      show_time(latest->run()));
    }

    // A task that fails has no report, so its error carries the notes.
    [[nodiscard]] auto fail_with_notes(Error error) const {
        for (const auto& note : report_.notes) {
            error.detail += "\n" + note;
        }
        return fail(std::move(error));
    }

private:
    Result<Backups> read(const VolumeId& volume) {
        Backups out;
        for (const auto& cluster : task_.sources) {
            const auto repository = task_.repository(cluster, volume);
            const auto snapshots = repository.snapshots();
            if (!snapshots && snapshots.error().code != Errc::NotFound) {
                return fail(snapshots.error());
            }
            for (const auto& snapshot : snapshots.value_or(std::vector<Snapshot>{})) {
                out.push_back({volume, cluster, snapshot});
            }
            // The list of all volumes is silent, because a user may have deleted the repository.
            if (!snapshots && !task_.volume.empty() && exports() &&
                listed_volumes(*exports(), cluster).contains(volume)) {
                report_.note(fmt::format(
                    "volume {} had backups in {}/{}, which was deleted or has lost its config file",
                    job::to_string(volume), task_.target.url, repository.name));
            }
        }
        // A target that is not mounted must not look like one without backups.
        if (out.empty() && !exports()) return fail(Errc::Io, exports().error().detail);
        return out;
    }

    const Task& task_;
    Report& report_;
    std::optional<Result<std::vector<Snapshot>>> exports_;
    std::map<VolumeId, Result<Backups>> backups_;
};

void report_backups(Task task, const VolumeId& volume, const Result<Backups>& found,
                    Report& report) {
    task.volume = job::to_string(volume);
    if (!found) return report.add(task.volume, fail(found.error()));
    for (const auto& backup : *found) {
        report.add(backup);
    }
    if (found->empty() || !task.cluster.empty() || check_volume_exists(task)) return;
    report.note(fmt::format("volume {0} no longer exists; shoal backup restore {0}", task.volume));
}

// The side of a partition that has lost the volume may have made the newest backup.
void prefer_current_lineage(const Task& task, const VolumeId& volume, Backups& backups) {
    const auto present = task.worker->on_loop<std::string>([&](Member& member) {
        const auto& view = member.cluster().view();
        const auto holder = view.holder(volume);
        return show_time(holder ? view.volumes.at(volume).at(*holder).since : WallTime{});
    });
    for (auto begin = backups.begin(), end = begin; begin != backups.end(); begin = end) {
        std::vector<Snapshot> of_cluster;
        for (; end != backups.end() && end->cluster == begin->cluster; ++end) {
            of_cluster.push_back(end->snapshot);
        }
        const auto displaced = displaced_backups(of_cluster, present.value_or(""));
        std::stable_partition(
            begin, end, [&](const Backup& one) { return !displaced.contains(one.snapshot.id); });
    }
}

// The name of a member that does not know the default of backups; empty if there is none.
std::string older_member(const Member& member) {
    const auto& view = member.cluster().view();
    const auto common = placement::common_level(view, member.clock().now());
    return common.held_by && common.level < kLevel ? view.name_of(*common.held_by) : "";
}

Result<void> turn_on_default(const Task& task) {
    return task.worker->write(std::string{placement::kBackupDefaultKey}, to_blob("on"));
}

// Problems and notes describe the target and other projects, so a team gets neither.
Result<json> list_team_backups(const Task& task) {
    const auto lineages = team_lineages(task);
    if (!lineages) return fail(lineages.error());
    Report report;
    Report hidden;
    Catalog catalog{task, hidden};
    for (const auto& [volume, own] : *lineages) {
        const auto& found = catalog.backups_of(volume);
        if (!found) report.problems.push_back(unreadable_for_team(volume));
        for (const auto& backup : found.value_or(Backups{})) {
            if (own.contains(backup.snapshot.value("since"))) report.add(backup);
        }
    }
    return report.to_json();
}

Result<json> list_exports(const Task& task) {
    const auto known = task.exports().snapshots();
    if (!known) return fail(known.error());
    Report report;
    for (const auto& one : *known) {
        if (one.is_export() && one.value("cluster") == task.sources.front()) report.add_export(one);
    }
    return report.to_json();
}

}  // namespace

std::string show_some_volumes(const std::vector<VolumeId>& volumes) {
    constexpr std::ptrdiff_t kShownMax = 4;
    if (std::ssize(volumes) <= kShownMax) return placement::show_volumes(volumes);
    return fmt::format("{} and {} more",
                       placement::show_volumes({volumes.begin(), volumes.begin() + kShownMax}),
                       std::ssize(volumes) - kShownMax);
}

std::string describe_unsaved(const std::vector<VolumeId>& volumes) {
    return "backups leave out " + show_some_volumes(volumes) +
           "; to save every volume without 'backup: false': shoal backup enable";
}

Result<void> store_target(const Task& task, const Target& target) {
    const auto is_first = task.worker->on_loop<bool>([](Member& member) {
        return !find_target(member.cluster()) && older_member(member).empty();
    });
    if (!is_first) return fail(is_first.error());
    auto done = task.worker->write(agent::secret_key(kTargetSecret), encode_target(target));
    return done && *is_first ? turn_on_default(task) : done;
}

Result<json> enable_backups(const Task& task) {
    const auto older =
        task.worker->on_loop<std::string>([](Member& member) { return older_member(member); });
    if (!older) return fail(older.error());
    if (!older->empty()) {
        return fail(Errc::Conflict,
                    "node " + *older +
                        " runs an older shoal, which saves only the volumes of jobs "
                        "that ask for it; upgrade it first");
    }
    if (task.dry_run) return Report{}.to_json();
    return turn_on_default(task).transform([] { return Report{}.to_json(); });
}

Result<json> init_target(const Task& task) {
    if (const auto made = task.exports().create(); !made) return fail(made.error());
    const auto id = task.exports().id();
    if (!id) return fail(id.error());
    Report report;
    Catalog{task, report}.note_other_clusters();
    Target target = task.target;
    target.id = *id;
    if (const auto saved = store_target(task, target); !saved) return fail(saved.error());
    const auto unsaved = task.worker->on_loop<std::vector<VolumeId>>(
        [](Member& member) { return unsaved_volumes(member.cluster().view()); });
    if (unsaved && !unsaved->empty()) report.note(describe_unsaved(*unsaved));
    return report.to_json();
}

Result<json> list_backups(const Task& task) {
    if (!task.caller.grant.is_admin()) return list_team_backups(task);
    if (task.state) return list_exports(task);
    Report report;
    Catalog catalog{task, report};
    const auto volumes = catalog.volumes(true);
    if (!volumes) return fail(volumes.error());
    if (!catalog.exports()) report.add("the list of volumes", fail(catalog.exports().error()));
    for (const auto& volume : *volumes) {
        report_backups(task, volume, catalog.backups_of(volume), report);
    }
    if (task.volume.empty()) catalog.note_latest_export();
    catalog.note_other_clusters();
    if (report.backups.empty() && report.problems.empty()) {
        const auto exists = check_volume_exists(task);
        if (!exists) return catalog.fail_with_notes(exists.error());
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
    Report unused;
    Catalog catalog{task, unused};
    auto found = catalog.volumes(false);
    if (found && found->empty()) found = catalog.volumes(true);
    if (!found) return fail(found.error());
    if (found->size() == 1) return *found->begin();
    return fail(Errc::Malformed,
                "name one of " + placement::show_volumes({found->begin(), found->end()}));
}

Result<Backups> find_run(const Task& task, const VolumeId& volume, Report& report) {
    Catalog catalog{task, report};
    auto all = catalog.backups_of(volume);
    if (!all) return all;
    const auto name = "volume " + job::to_string(volume);
    if (all->empty()) {
        catalog.note_other_clusters();
        return catalog.fail_with_notes({Errc::NotFound, name + " has no backup"});
    }
    const auto oldest = all->back().snapshot.run();
    std::erase_if(*all, [&](const Backup& one) { return !task.admits(one.snapshot); });
    if (all->empty() && task.at) {
        return fail(Errc::NotFound,
                    fmt::format("{} has no backup from {} or before; the oldest is from {}", name,
                                show_time(*task.at), show_time(oldest)));
    }
    if (all->empty()) {
        return fail(Errc::NotFound,
                    name + " has no backup with that ID; copy a whole ID from shoal backup ls");
    }
    prefer_current_lineage(task, volume, *all);
    for (const auto& backup : *all) {
        auto run = task.as.empty() ? catalog.complete_run(backup) : Backups{backup};
        if (!run && run.error().code == Errc::NotFound) {
            report.note(fmt::format("backup {} of {} is skipped, because it lacks {}",
                                    backup.snapshot.id, name, run.error().detail));
            continue;
        }
        if (task.id.empty()) catalog.note_earlier_data(run.value_or(Backups{}));
        return run;
    }
    return catalog.fail_with_notes(
        {Errc::Io, fmt::format("the backup of {} lacks another volume of its group; to restore it "
                               "alone: shoal backup restore {} --as NAME",
                               name, job::to_string(volume))});
}

}  // namespace shoal::host::backup
