// Backs up a group on its holder, tests the result, and publishes the records.
#include "node/host/copies/copies.h"
#include "node/host/core/space_watch.h"
#include "node/host/core/volume_monitor.h"
#include "node/host/features/backups/cluster_export.h"
#include "node/host/features/backups/history.h"
#include "node/host/features/backups/link_targets.h"
#include "node/host/features/backups/source.h"
#include "node/host/features/backups/state_schedule.h"
#include "node/host/features/backups/team_restore.h"
#include "node/platform/sys/files.h"
#include "node/volumes/copier/copier.h"
#include "node/volumes/directories.h"
#include "placement/model/copy_index.h"
#include "placement/rules/volume_identity.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <sys/stat.h>

namespace shoal::host::backup {
namespace {

using placement::BackupRecord;
using Records = std::map<VolumeId, BackupRecord>;

constexpr std::int64_t kTestEveryMs = 30 * kDayMs;
constexpr const char* kTestFailed = "the test restore failed: ";

Result<std::vector<Plan>> plans_of(const Task& task) {
    return task.worker->on_loop<std::vector<Plan>>([&](Member& member) {
        auto all = requested_plans(member.cluster().view(), task.volume);
        std::erase_if(all, [&](const Plan& plan) {
            return (task.here && plan.holder != member.cluster().self()) ||
                   !may_back_up(member.cluster(), task.caller.grant, plan.volumes);
        });
        return all;
    });
}

Result<Records> records_of(const Task& task, const std::vector<VolumeId>& volumes) {
    return task.worker->on_loop<Records>([&](Member& member) {
        Records out;
        for (const auto& id : volumes) {
            const auto* known = placement::backup_of(member.cluster().view(), id);
            const bool counts = known != nullptr && known->target == task.target.id;
            out[id] = counts ? *known : BackupRecord{.target = task.target.id};
        }
        return out;
    });
}

void publish_records(const Task& task, Records records, const std::string& failure) {
    (void)task.worker->on_loop<void>([&](Member& member) {
        agent::HostFacts out;
        for (auto& [id, record] : records) {
            if (!failure.empty()) spdlog::warn("backup of {}: {}", job::to_string(id), failure);
            record.attempted.ms = std::max(record.attempted.ms + 1, member.clock().wall().ms);
            record.error = public_part(failure);
            out.facts.push_back(
                {placement::backup_key(id), Blob{placement::encode_backup(record)}});
        }
        member.publish(std::move(out));
        return Result<void>{};
    });
}

void publish_progress(const Task& task, const Report& report) {
    (void)task.worker->on_loop<void>([&](Member& /*member*/) {
        if (task.saved) *task.saved = report.backups;
        return Result<void>{};
    });
}

// After a failure, each backup is tested until one passes.
Result<void> test_restore(const Task& task, const Backup& backup, BackupRecord& record) {
    const Scratch scratch{*task.worker};
    const auto done = task.repository(backup.cluster, backup.volume)
                          .restore(backup.snapshot.id, scratch.path + "/volume");
    record.tried = done ? Clock{}.wall() : WallTime{};
    return done ? done : fail(Errc::Io, kTestFailed + done.error().detail);
}

// The result is published if it concerns the newest backup.
Result<void> test_on_request(const Task& task, const Backup& backup) {
    auto records = records_of(task, {backup.volume});
    if (!records) return fail(records.error());
    BackupRecord& record = records->begin()->second;
    auto done = test_restore(task, backup, record);
    if (record.error.starts_with(kTestFailed)) record.error.clear();
    if (record.snapshot == backup.snapshot.id) {
        publish_records(task, *records, done ? record.error : done.error().detail);
    }
    return done;
}

// Fails if a volume is lost. Returns false if older backups may have data that a volume lacks.
Result<bool> are_volumes_sound(const ClusterView& cluster, const std::vector<VolumeId>& ids) {
    bool is_sound = true;
    for (const auto& id : ids) {
        const auto* record = cluster.volumes().find(id);
        if (record == nullptr) continue;
        const auto obstacle = placement::copying_obstacle({{id, *record}});
        if (record->condition == placement::VolumeCondition::Lost) return fail(Errc::Io, obstacle);
        is_sound = is_sound && obstacle.empty() && !record->rewound;
    }
    return is_sound;
}

// Those of `select`'s volumes that the caller may back up.
Result<std::vector<VolumeId>> callers_volumes(const Task& task, auto select) {
    return task.worker->on_loop<std::vector<VolumeId>>([&](Member& member) {
        auto all = select(member.cluster().view());
        std::erase_if(all, [&](const VolumeId& id) {
            return !may_back_up(member.cluster(), task.caller.grant, {id});
        });
        return all;
    });
}

void report_unsaved(const Task& task, Report& report) {
    const auto unsaved = callers_volumes(task, unsaved_volumes);
    if (!unsaved) return report.problems.push_back(unsaved.error().detail);
    if (!unsaved->empty()) report.problems.push_back(describe_unsaved(*unsaved));
    const auto unmounted = callers_volumes(task, unmounted_volumes);
    if (!unmounted || unmounted->empty()) return;
    report.note(
        fmt::format("backups leave out {}, which no job mounts; to save one: shoal backup now {}",
                    show_some_volumes(*unmounted), job::to_string(unmounted->front())));
}

class GroupBackup {
public:
    GroupBackup(const Task& task, const Plan& plan, Records& records)
        : task_(task), plan_(plan), records_(records) {}

    Result<void> run(Report& report) {
        if (task_.target.url.empty()) {
            return fail(Errc::NotFound, "there is no backup target; shoal backup init TARGET");
        }
        // This also proves that a directory target is mounted, before anything is written there.
        const auto exports = task_.exports().snapshots();
        if (!exports) return fail(exports.error());
        auto done = prepare_source();
        if (done) done = open_repositories();
        if (!done) return done;
        done = save();
        if (!done) discard();
        if (!done) return done;
        const auto exported = export_cluster(task_, *exports, plan_.volumes);
        done = check_repositories();
        if (!done) return done;
        for (const auto& backup : saved_) {
            records_[backup.volume].snapshot = backup.snapshot.id;
            records_[backup.volume].time = time_;
            report.add(backup);
        }
        if (!plan_.options.enabled) {
            report.note("no job asks for backups of " + plan_.volumes.front().name +
                        ", so this one is neither repeated nor pruned");
        }
        done = test_and_prune();
        if (!done || exported) return done;
        return fail(Errc::Io, "the export of the cluster failed: " + exported.error().detail);
    }

    void remove_unscheduled_copy() const {
        if (!plan_.options.enabled) (void)copier::remove_copy(local_copy());
    }

private:
    [[nodiscard]] Repository repository(const VolumeId& id) const {
        return task_.repository(task_.worker->cluster, id);
    }

    [[nodiscard]] std::string local_copy() const {
        return task_.worker->directory + "/local/" + plan_.key();
    }

    Result<void> prepare_source() {
        const auto is_sound = task_.worker->await<bool>([&](Member& member,
                                                            const Reply<bool>& reply) {
            time_ = member.clock().wall();
            volume_root_ = member.birth().volume_path;
            member.volume_monitor().examine(plan_.volumes, [&member, ids = plan_.volumes, reply] {
                reply(are_volumes_sound(member.cluster(), ids));
            });
        });
        if (!is_sound) return fail(is_sound.error());
        may_prune_ = *is_sound && plan_.options.enabled;
        Result<void> done;
        for (const auto& id : plan_.volumes) {
            if (done) done = check_no_mounts_below(volumes::path_of(volume_root_, id));
        }
        if (!done || plan_.options.from == job::BackupSource::Running) return done;
        const bool has_copy = keep_only_complete_copy();
        if (!has_copy || plan_.by_default) done = check_room_for_copy();
        if (done) done = update_copy();
        if (!done) (void)keep_only_complete_copy();
        return done;
    }

    // An incomplete copy takes the room that the service and its standbys need. Returns whether
    // there is a complete one.
    [[nodiscard]] bool keep_only_complete_copy() const {
        if (exists(local_copy() + "/state")) return true;
        (void)copier::remove_copy(local_copy());
        return false;
    }

    // A backup that nobody has asked for must not make the node warn of its disk.
    [[nodiscard]] Result<void> check_room_for(std::uint64_t bytes) const {
        return check_room(task_.worker->directory, bytes,
                          plan_.by_default ? SpaceWatch::kRelievedPercent : 0);
    }

    [[nodiscard]] Result<void> check_room_for_copy() const {
        std::uint64_t bytes = 0;
        for (const auto& id : plan_.volumes) {
            bytes += allocated_bytes(volumes::path_of(volume_root_, id));
        }
        bytes -= std::min(bytes, allocated_bytes(local_copy()));
        const auto room = check_room_for(bytes);
        if (room) return {};
        return fail(room.error().code, "the local copy failed: " + room.error().detail);
    }

    Result<void> update_copy() {
        return task_.worker->await<void>([&](Member& member, const Reply<void>& reply) {
            time_ = member.clock().wall();
            member.copies().copy_locally(
                plan_.volumes, local_copy(), plan_.max_pause_ms, [reply](const auto& round) {
                    if (round) return reply({});
                    reply(fail(Errc::Io, "the local copy failed\n" + round.error().detail));
                });
        });
    }

    // An excluded volume is restored as an empty directory with its owner and its mode.
    [[nodiscard]] Words group_tags() const {
        Words tags;
        for (const auto& id : plan_.volumes) {
            tags.push_back("volume=" + job::to_string(id));
        }
        for (const auto& id : plan_.excluded) {
            struct stat root = {};
            if (::stat(volumes::path_of(volume_root_, id).c_str(), &root) != 0) continue;
            tags.push_back(fmt::format("excluded:{}={} {} {}", job::to_string(id), root.st_uid,
                                       root.st_gid, root.st_mode & 07777U));
        }
        return tags;
    }

    Result<void> open_repositories() {
        for (const auto& id : plan_.volumes) {
            const auto known = repository(id).snapshots();
            earlier_[id] = known.value_or(std::vector<Snapshot>{});
            if (known) continue;
            if (known.error().code != Errc::NotFound && known.error().code != Errc::Malformed) {
                return fail(known.error());
            }
            // The backup that the record names is gone, and so is the value of its test.
            records_[id] = {.attempted = records_[id].attempted, .target = task_.target.id};
            if (auto created = repository(id).create(); !created) return created;
        }
        return {};
    }

    // restic does not upload data that its index lists, even if the target has lost it. The new
    // snapshots stay after a failure, because the damage may concern only older ones.
    [[nodiscard]] Result<void> check_repositories() const {
        for (const auto& [id, earlier] : earlier_) {
            if (earlier.empty() && is_test_due(id)) continue;
            if (auto checked = repository(id).check(); !checked) return checked;
        }
        return {};
    }

    [[nodiscard]] bool is_test_due(const VolumeId& id) const {
        const WallTime tried = records_.at(id).tried;
        return tried.ms <= time_.ms - kTestEveryMs || is_in_future(tried, time_);
    }

    Result<void> save() {
        std::int64_t order = time_.ms;
        for (const auto& [id, earlier] : earlier_) {
            order = next_order(earlier, order);
        }
        for (std::size_t i = 0; i < plan_.volumes.size(); ++i) {
            const VolumeId& id = plan_.volumes[i];
            const auto path = plan_.options.from == job::BackupSource::Running
                                  ? volumes::path_of(volume_root_, id)
                                  : fmt::format("{}/volumes/{}", local_copy(), job::to_string(id));
            auto tags = group_tags();
            tags.push_back("since=" + show_time(plan_.lineages[i]));
            tags.push_back(fmt::format("order={}", order));
            if (const auto directory = volumes::linked_to(volume_root_, id); !directory.empty())
                tags.push_back("directory=" + hex_of_bytes(directory));
            const auto links = link_tags(path);
            tags.insert(tags.end(), links.begin(), links.end());
            const auto made = repository(id).save(path, time_, tags);
            if (!made) return fail(made.error());
            tags.push_back(fmt::format("run={}", time_.ms));
            saved_.push_back({id, task_.worker->cluster, {*made, tags}});
        }
        const auto current = plans_of(task_).value_or(std::vector<Plan>{});
        if (!current.empty() && current.front().key() == plan_.key()) return {};
        return fail(Errc::Conflict, "the volume was moved or replaced during its backup");
    }

    // The snapshots of a failed run would take the place of complete ones in the retention.
    void discard() const {
        for (std::size_t i = 0; i <= saved_.size() && i < plan_.volumes.size(); ++i) {
            const auto from = repository(plan_.volumes[i]);
            for (const auto& snapshot : from.snapshots().value_or(std::vector<Snapshot>{})) {
                if (snapshot.run() == time_) (void)from.run({"forget", snapshot.id});
            }
        }
    }

    Result<void> test_and_prune() {
        for (const auto& backup : saved_) {
            BackupRecord& record = records_[backup.volume];
            if (!is_test_due(backup.volume)) continue;
            if (plan_.by_default) {
                const auto room =
                    check_room_for(allocated_bytes(volumes::path_of(volume_root_, backup.volume)));
                if (!room) return fail(Errc::Io, kTestFailed + room.error().detail);
            }
            if (auto tested = test_restore(task_, backup, record); !tested) return tested;
        }
        for (const auto& backup : saved_) {
            const auto command =
                retention_command(earlier_[backup.volume], backup.snapshot, plan_.options);
            if (command.empty() || !may_prune_) continue;
            const auto pruned = repository(backup.volume).run(command);
            if (!pruned) return fail(pruned.error());
        }
        return {};
    }

    const Task& task_;
    const Plan& plan_;
    Records& records_;
    WallTime time_{};
    std::string volume_root_;
    std::map<VolumeId, std::vector<Snapshot>> earlier_;
    std::vector<Backup> saved_;
    bool may_prune_ = false;
};

}  // namespace

Result<json> back_up_state(const Task& task) {
    const auto exports = task.exports().snapshots();
    const auto done = exports ? export_cluster(task, *exports, {}) : fail(exports.error());
    if (done)
        return Report{.notes = {"jobs, values and secrets are saved, but no volume"}}.to_json();
    publish_export_result(task, done.error().detail);
    return fail(done.error());
}

Result<json> back_up(const Task& task) {
    const auto all = plans_of(task);
    if (!all) return fail(all.error());
    const bool is_admin = task.caller.grant.is_admin();
    if (all->empty() && !task.volume.empty()) {
        if (!is_admin) return deny_backup(task.caller.grant, task.volume);
        if (const auto exists = check_volume_exists(task); !exists) return fail(exists.error());
        return fail(Errc::NotFound,
                    "volume " + task.volume +
                        (task.here ? " has no data on this node" : " has no data yet"));
    }
    Report report;
    if (all->empty() && is_admin) {
        const auto saved = back_up_state(task);
        if (!saved) return saved;
        report.add("the cluster state", saved);
    }
    if (task.volume.empty()) report_unsaved(task, report);
    if (all->empty() && !is_admin && report.problems.empty())
        return fail(Errc::NotFound, "the projects of this token have no volume to save");
    for (const auto& plan : *all) {
        Task one = task;
        one.volume = job::to_string(plan.volumes.front());
        if (!task.here) {
            report.add(placement::show_volumes(plan.volumes),
                       task.worker->run_at(plan.holder, api::kStartBackup, {.volume = one.volume}));
            publish_progress(task, report);
            continue;
        }
        auto records = records_of(task, plan.volumes);
        if (!records) return fail(records.error());
        GroupBackup group{one, plan, *records};
        const auto done = group.run(report);
        group.remove_unscheduled_copy();
        publish_records(task, *records, done ? "" : done.error().detail);
        if (!done) report.add(placement::show_volumes(plan.volumes), fail(done.error()));
    }
    if (!is_admin) std::ranges::transform(report.problems, report.problems.begin(), public_part);
    return report.to_json();
}

Result<json> try_backup(const Task& task) {
    const auto volume = named_volume(task);
    if (!volume) return fail(volume.error());
    if (!task.here) return run_at_holder(task, *volume, api::kTryBackup);
    Report report;
    const auto run = find_run(task, *volume, report);
    if (!run) return fail(run.error());
    for (const auto& backup : *run) {
        const auto done = test_on_request(task, backup);
        if (done) report.add(backup);
        if (!done) report.add(job::to_string(backup.volume), fail(done.error()));
    }
    return report.to_json();
}

Result<json> remove_unwanted_copies(const Task& task) {
    const auto wanted = plans_of(task);
    if (!wanted) return fail(wanted.error());
    Scratch::remove_stale(*task.worker);
    std::error_code ignored;
    for (const auto& copy :
         std::filesystem::directory_iterator{task.worker->directory + "/local", ignored}) {
        const bool is_wanted = std::any_of(wanted->begin(), wanted->end(), [&](const Plan& plan) {
            return plan.options.from == job::BackupSource::Copy &&
                   copy.path().filename().string().starts_with(plan.key());
        });
        if (!is_wanted) (void)copier::remove_copy(copy.path());
    }
    return json::object();
}

}  // namespace shoal::host::backup
