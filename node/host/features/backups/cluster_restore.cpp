// Restores an export of this or another cluster: entries, volumes, images, and at last the jobs
// whose data is there. It overwrites nothing, so it can be repeated after a failure.
#include "node/agent/node_settings.h"
#include "node/agent/secret_content.h"
#include "node/base/ascii.h"
#include "node/host/core/volume_trash.h"
#include "node/host/features/backups/restore_obstacles.h"
#include "node/host/features/backups/selection.h"
#include "node/host/features/gateway/backup_entries.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/features/nodes/auto_rebalance.h"
#include "node/job/stored_files.h"
#include "placement/model/image_group.h"
#include "placement/model/ledger.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/slots.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

// The fields that the accepting node sets do not count.
bool is_same_job(job::Spec present, const job::Spec& saved) {
    present.template_gen = saved.template_gen;
    present.template_hash = saved.template_hash;
    present.expires = saved.expires;
    present.route_state.since = saved.route_state.since;
    job::detach_hooks(present);
    return portable_job(std::move(present)) == saved;
}

// These entries are written just before the jobs, even if they exist. Files that no job uses would
// be deleted meanwhile, and the gateway would make a new CA for settings that precede the old one.
bool is_written_late(const std::string& key) {
    return key.starts_with(job::kPiecePrefix) || key == gateway::kSettingsKey;
}

// A running cluster has ended its blocks and maintenance pages on purpose, and renews its own keys.
bool is_only_for_new_cluster(const std::string& key) {
    return key.starts_with(gateway::kStatePrefix) ||
           key.starts_with(agent::secret_key(std::string{job::kReservedSecretPrefix}));
}

// A run needs nothing that an earlier run has left in an anonymous volume.
bool is_scratch_of_run(const job::Spec& spec, const VolumeId& id) {
    const auto is_anonymous = [&](const job::Mount& mount) {
        return mount.implied && mount.source == id.name;
    };
    return job::has_trigger(spec) && std::ranges::any_of(spec.container.mounts, is_anonymous);
}

std::string missing_data_advice(const std::string& volume, bool is_in_trash) {
    if (is_in_trash) {
        return fmt::format(
            "its data is among the deleted volumes; run 'shoal volume restore {}', and repeat the "
            "command",
            volume);
    }
    return fmt::format(
        "it would start without the data of {}; to accept that, repeat the command with "
        "--allow-empty",
        volume);
}

class ClusterRestore {
public:
    ClusterRestore(Task task, ClusterExport state, const Snapshot& source)
        : task_(std::move(task)),
          state_(std::move(state)),
          report_{.notes = state_.notes},
          is_own_(source.value("cluster") == task_.worker->cluster) {
        report_.add_export(source);
    }

    Result<json> run(const std::vector<Snapshot>& known) {
        auto done = task_.worker->on_loop<void>([&](Member& member) {
            skip_existing_volumes(member.cluster());
            skip_existing_entries(member.cluster());
            skip_existing_jobs(member.cluster().view());
            add_rebalance_setting(member.cluster());
            return Result<void>{};
        });
        if (done && !is_own_ && !task_.dry_run) done = store_target(task_, task_.target);
        write_entries(false, done);
        if (!done) return fail(done.error());
        restore_volumes();
        for (const auto& image : state_.images) {
            if (!task_.dry_run) note("image " + image, import_image(task_, image, known));
        }
        write_entries(true, done);
        if (!done) return fail(done.error());
        for (const auto& spec : state_.jobs) {
            done = restore_job(spec);
            if (done) report_.restored.push_back("job " + spec.name);
            note(fmt::format("job {} was not restored", spec.name), done);
            if (done) note_legacy_access(spec.name);
        }
        return report_.to_json();
    }

private:
    using Jobs = std::vector<const job::Spec*>;

    void note(const std::string& subject, const Result<void>& result) {
        if (!result) report_.add(subject, fail(result.error()));
    }

    void write_entries(bool late, Result<void>& done) {
        for (const auto& [key, value] : state_.entries) {
            if (!done || is_written_late(key) != late) continue;
            if (!task_.dry_run) done = task_.worker->write(key, value);
            if (!late && !is_only_for_new_cluster(key))
                report_.restored.push_back(describe_entry(key));
        }
    }

    void report_difference(const std::string& subject, bool is_selected) {
        (is_selected ? report_.problems : report_.notes)
            .push_back(subject +
                       " differs from the backup, and is left as it is; to restore it, remove it "
                       "and repeat the command");
    }

    void skip_existing_entries(const ClusterView& cluster) {
        std::erase_if(state_.entries, [&](const auto& entry) {
            return is_own_ && is_only_for_new_cluster(entry.first);
        });
        for (const auto& text : gateway::prepare_restore(cluster, state_.entries)) {
            report_.note(text);
        }
        const auto selected = selected_keys(task_.selection);
        std::erase_if(state_.entries, [&](const auto& entry) {
            const auto& [key, value] = entry;
            const auto* version = cluster.store().find(key);
            if (version == nullptr || version->tombstone || is_written_late(key)) return false;
            if (portable_entry(cluster, key, version->body) != value) {
                report_difference(describe_entry(key), std::ranges::count(selected, key) != 0);
            }
            return true;
        });
    }

    // The saved setting replaces the default of a new cluster, but not the choice of a user.
    void add_rebalance_setting(const ClusterView& cluster) {
        const auto& saved = state_.rebalance;
        if (is_own_ || !saved || *saved == agent::read_rebalance_setting(cluster.store())) return;
        if (is_rebalance_setting_chosen(cluster)) {
            report_.note(
                fmt::format("the rebalance setting differs from the backup, and is left as it is; "
                            "to restore it: shoal rebalance --auto {} --after {}s",
                            saved->is_automatic ? "on" : "off", saved->quiet_ms / 1000));
            return;
        }
        state_.entries[std::string{placement::kRebalanceKey}] =
            Blob{placement::encode_rebalance_setting(*saved)};
    }

    [[nodiscard]] std::string obstacle_of(const placement::View& view,
                                          const job::Spec& spec) const {
        for (const auto& [id, reason] : refused_) {
            if (mounts_volume(spec, id)) return reason;
        }
        return saved_secret_obstacle(view, spec);
    }

    void skip_existing_jobs(const placement::View& view) {
        std::erase_if(state_.jobs, [&](const job::Spec& spec) {
            const job::Spec* present = view.spec(spec.name);
            if (present != nullptr && !is_same_job(*present, spec)) {
                report_difference("job " + spec.name,
                                  std::ranges::count(task_.selection.jobs, spec.name) != 0);
            }
            const auto obstacle = obstacle_of(view, present != nullptr ? *present : spec);
            if (present == nullptr) {
                obstacles_[spec.name] = obstacle;
            } else if (!obstacle.empty()) {
                report_.problems.push_back(
                    fmt::format("job {} exists, but {}", spec.name, obstacle));
            }
            return present != nullptr;
        });
        if (!state_.jobs.empty()) return;
        std::erase_if(state_.entries,
                      [](const auto& entry) { return entry.first.starts_with(job::kPiecePrefix); });
    }

    void skip_existing_volumes(const ClusterView& cluster) {
        const auto& view = cluster.view();
        deleted_ = volumes_in_trash(cluster);
        for (const auto& id : state_.volumes) {
            const auto holder = view.holder(id);
            const auto name = job::to_string(id);
            if (holder) existing_.insert(id);
            const auto obstacle = is_own_ ? saved_volume_obstacle(cluster, state_, id) : "";
            if (!obstacle.empty()) {
                refused_[id] = obstacle;
            } else if (holder && (is_own_ || view.volumes.at(id).at(*holder).promoted)) {
                report_.note("volume " + name + " exists, and is left as it is");
            } else {
                missing_.insert(id);
            }
        }
        for (const auto& [id, reason] : refused_) {
            report_.note(reason);
            state_.entries.erase(volume_owner_key(id.name));
        }
    }

    [[nodiscard]] Jobs jobs_of(const std::vector<Backup>& group) const {
        Jobs out;
        for (const auto& spec : state_.jobs) {
            if (std::any_of(group.begin(), group.end(),
                            [&](const Backup& one) { return mounts_volume(spec, one.volume); })) {
                out.push_back(&spec);
            }
        }
        return out;
    }

    // How many restored replicas on the node belong to the image group of one of these jobs.
    [[nodiscard]] std::ptrdiff_t members_at(const NodeId& node, const Jobs& jobs) const {
        const auto [first, last] = placed_.equal_range(node);
        return std::count_if(first, last, [&](const auto& item) {
            const auto key = placement::image_group_key(*item.second);
            return !key.empty() && std::ranges::any_of(jobs, [&](const job::Spec* spec) {
                return placement::image_group_key(*spec) == key;
            });
        });
    }

    // Of the nodes that meet the constraints, the one with the fewest obstacles, members and jobs.
    // If all have obstacles it is this node, where the caller may permit a privileged job.
    [[nodiscard]] Result<NodeId> choose_node(const placement::View& view, const Jobs& jobs) const {
        placement::Occupancy occupancy{view};
        for (const auto& [node, spec] : placed_) {
            occupancy.add(node, spec->name, placement::reserved(*spec));
        }
        std::set<std::tuple<int, bool, std::ptrdiff_t, std::size_t, NodeId>> ranked;
        std::string reason = "none runs containers";
        for (const auto& [node, facts] : view.facts) {
            if (!view.is_present(node) || !facts.runtime) continue;
            int obstacles = 0;
            bool is_meant = true;
            for (const job::Spec* spec : jobs) {
                const auto obstacle =
                    occupancy.obstacle(node, *spec, placement::Headroom::Eventual);
                obstacles += static_cast<int>(!obstacle.empty());
                if (placement::is_meant(*spec, facts)) continue;
                is_meant = false;
                reason = fmt::format("{} {}", facts.name, obstacle);
            }
            const bool is_second_choice = obstacles != 0 && node != view.self;
            if (!is_meant) continue;
            ranked.emplace(obstacles, is_second_choice, members_at(node, jobs), placed_.count(node),
                           node);
        }
        if (ranked.empty()) return fail(Errc::Conflict, "no node fits: " + reason);
        return std::get<NodeId>(*ranked.begin());
    }

    Result<json> restore_run(const std::vector<Backup>& group) {
        for (const auto& one : group) {
            if (refused_.contains(one.volume)) return fail(Errc::Conflict, refused_.at(one.volume));
            if (!existing_.contains(one.volume)) continue;
            return fail(Errc::Conflict,
                        fmt::format("{} exists already; to replace it: shoal backup restore {}",
                                    job::to_string(one.volume), job::to_string(group[0].volume)));
        }
        const auto jobs = jobs_of(group);
        const auto node = task_.worker->on_loop<NodeId>(
            [&](Member& member) { return choose_node(member.cluster().view(), jobs); });
        if (!node) return fail(node.error());
        Report planned;
        for (const auto& one : group) {
            planned.add(one);
        }
        auto result = task_.dry_run
                          ? Result<json>{planned.to_json()}
                          : task_.worker->run_at(*node, api::kRestoreBackup,
                                                 {.volume = job::to_string(group[0].volume),
                                                  .id = group[0].snapshot.id,
                                                  .cluster = group[0].cluster});
        if (!result) return result;
        for (const job::Spec* spec : jobs) {
            placed_.emplace(*node, spec);
        }
        for (const auto& one : group) {
            existing_.insert(one.volume);
            missing_.erase(one.volume);
        }
        return result;
    }

    void note_deleted_data(const VolumeId& id) {
        if (!deleted_.contains(id)) return;
        report_.note(
            fmt::format("the deleted volume {0} may have later data than its backup; to "
                        "use it instead: shoal volume restore {0}",
                        job::to_string(id)));
    }

    // A group may have changed between its backups, so the newest runs go first.
    void restore_volumes() {
        std::multimap<std::int64_t, std::vector<Backup>, std::greater<>> runs;
        for (const auto& id : state_.volumes) {
            if (!missing_.contains(id)) continue;
            Task one = task_;
            one.volume = job::to_string(id);
            Report found;
            const auto group = find_run(one, id, found);
            if (group) {
                report_.add(one.volume, found.to_json());
                note_deleted_data(id);
                runs.emplace(group->front().snapshot.order(), *group);
            } else if (group.error().code == Errc::NotFound) {
                report_.notes.push_back(group.error().detail);
                unsaved_.insert(id);
            } else {
                report_.add(one.volume, fail(group.error()));
            }
        }
        for (const auto& [order, group] : runs) {
            const auto& id = group[0].volume;
            if (missing_.contains(id)) report_.add(job::to_string(id), restore_run(group));
        }
    }

    // The volumes of a global job are numbered by node, so new nodes do not mount the old ones.
    [[nodiscard]] Result<void> check_data(const job::Spec& spec) const {
        for (const auto& id : state_.volumes) {
            if (!mounts_volume(spec, id)) continue;
            if (unsaved_.contains(id) && is_scratch_of_run(spec, id)) continue;
            const auto name = job::to_string(id);
            if (unsaved_.contains(id) || (!is_own_ && spec.global && id.index != 0)) {
                if (task_.allow_empty) continue;
                return fail(Errc::Conflict, missing_data_advice(name, deleted_.contains(id)));
            }
            if (missing_.contains(id) || !await_volume(id)) {
                return fail(Errc::Io, "it needs volume " + name);
            }
        }
        return {};
    }

    // The record of a volume on another node has to spread before its job does.
    [[nodiscard]] bool await_volume(const VolumeId& id) const {
        if (task_.dry_run) return true;
        for (int attempt = 0; attempt < 300; ++attempt) {
            const auto is_known = task_.worker->on_loop<bool>(
                [&](Member& member) { return member.cluster().view().holder(id).has_value(); });
            if (is_known.value_or(false)) return true;
            if (!task_.worker->sleep(std::chrono::milliseconds{100})) break;
        }
        return false;
    }

    Result<void> restore_job(job::Spec spec) {
        if (const auto& obstacle = obstacles_[spec.name]; !obstacle.empty())
            return fail(Errc::Conflict, obstacle);
        if (auto ready = check_data(spec); !ready) return ready;
        // The nodes of the same cluster still have their directories.
        if (const auto binds = unsaved_binds(spec);
            !binds.empty() && !is_own_ && !task_.allow_empty) {
            return fail(
                Errc::Conflict,
                fmt::format(
                    "it would start without the data of {}, because a bind mount has no backup; "
                    "copy the data to the nodes, and repeat the command with --allow-empty",
                    shoal::join(binds, ", ")));
        }
        if (task_.dry_run) return {};
        return task_.worker->await<void>([&](Member& member, const Reply<void>& reply) {
            if (const auto node = choose_node(member.cluster().view(), {&spec}); !node) {
                report_.notes.push_back("job " + spec.name + " waits: " + node.error().detail);
            }
            job::set_ttl(spec, spec.ttl_ms, member.clock().wall());
            jobs::restore(member, task_.caller,
                          {spec, {.id = release_, .message = "restored from a backup"}, true},
                          {.if_absent = true}, [reply](const auto& done) {
                              reply(done ? Result<void>{} : fail(Errc::Io, done.error().detail));
                          });
        });
    }

    void note_legacy_access(const std::string& name) {
        if (std::ranges::count(state_.isolated, name) != 0) return;
        report_.notes.push_back(
            fmt::format("job {0} could reach the unpublished ports of other projects; if it needs "
                        "that: shoal isolation allow --job {0}",
                        name));
    }

    Task task_;
    ClusterExport state_;
    Report report_;
    bool is_own_;  // The export is of this cluster.
    SubmissionId release_ = WriteOptions{}.submission;
    std::set<VolumeId> existing_;                   // in this cluster
    std::set<VolumeId> missing_;                    // not restored yet
    std::set<VolumeId> unsaved_;                    // without any backup
    std::set<VolumeId> deleted_;                    // in the trash
    std::map<VolumeId, std::string> refused_;       // with the reason
    std::map<std::string, std::string> obstacles_;  // by job
    std::multimap<NodeId, const job::Spec*> placed_;
};

}  // namespace

Result<json> restore_cluster(const Task& task) {
    const auto known = task.exports().snapshots();
    if (!known) return fail(known.error());
    const auto chosen = choose_export(task, *known);
    if (!chosen) return fail(chosen.error());
    auto state = read_export(task, *chosen);
    if (!state) return fail(state.error());
    if (const auto kept = keep_selected(task.selection, *state); !kept) {
        return fail(Errc::NotFound, fmt::format("the backup from {} {}; choose another with --at "
                                                "or --id from shoal backup ls --state",
                                                show_time(chosen->run()), kept.error().detail));
    }
    const auto id = task.exports().id();
    if (!id) return fail(id.error());
    Task adopted = task;
    adopted.cluster.clear();
    adopted.id.clear();
    if (!task.id.empty()) adopted.at = chosen->run();
    adopted.target.id = *id;
    // A new cluster may have saved an empty volume of the same name, so it is not a source.
    adopted.sources = state->origins;
    adopted.sources.insert(adopted.sources.begin(), chosen->value("cluster"));
    auto& origins = adopted.target.origins;
    std::erase_if(origins,
                  [&](const auto& one) { return std::ranges::count(adopted.sources, one) != 0; });
    origins.insert(origins.begin(), adopted.sources.begin(), adopted.sources.end());
    state->notes.insert(state->notes.begin(), "the source is " + describe_export(*chosen));
    return ClusterRestore{std::move(adopted), std::move(*state), *chosen}.run(*known);
}

}  // namespace shoal::host::backup
