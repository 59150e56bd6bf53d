#include "node/host/copies/senders.h"

#include "node/runtime/oci/image.h"
#include "node/volumes/directories.h"
#include "placement/rules/copy_queries.h"

#include <algorithm>

namespace shoal::host::copies {
namespace {

constexpr std::ptrdiff_t kSendersMax = 8;
// The previous sender of a copy may still be saving the index of a round that has succeeded.
constexpr std::chrono::seconds kSupersededGrace{2};
constexpr std::chrono::seconds kPruneDelay{5};
constexpr const char* kIndexesPlace = "indexes of copies";

bool includes(const Volumes& all, const job::VolumeId& id) {
    return std::find(all.begin(), all.end(), id) != all.end();
}

std::string index_name(placement::HistoryId history, CopyId copy) {
    return placement::show_copy_id(history) + "-" + placement::show_copy_id(copy);
}

std::string index_name(const Round& round) {
    if (round.local_copy.empty()) return index_name(round.fetch.history, round.fetch.copy);
    return oci::sha256(round.local_copy);
}

// A node follows a history with one copy at a time, which also bounds the queue.
bool has_same_receiver(const Round& a, const Round& b) {
    return a.local_copy == b.local_copy && a.peer == b.peer && a.fetch.history == b.fetch.history;
}

std::string host_path(const Dependencies& dependencies, const job::VolumeId& id) {
    const auto* record = dependencies.cluster().volumes().find(id);
    const bool is_linked = record != nullptr && !record->path.empty();
    return is_linked ? record->path : volumes::path_of(dependencies.volume_root, id);
}

bool are_nested(std::string a, std::string b) {
    if (!a.ends_with('/')) a += '/';
    if (!b.ends_with('/')) b += '/';
    return a.starts_with(b) || b.starts_with(a);
}

// Paths are compared because a bind mount or another volume may overlap a host directory.
bool can_write(const Dependencies& dependencies, const placement::ContainerId& id,
               const placement::RoundPlan& plan) {
    const auto* promise = dependencies.cluster().ledger().find(placement::replica_id(id));
    if (promise == nullptr) return true;
    const auto is_copied = [&](const std::string& path) {
        return std::any_of(plan.volumes.begin(), plan.volumes.end(), [&](const auto& volume) {
            return !includes(plan.excluded, volume) &&
                   are_nested(path, host_path(dependencies, volume));
        });
    };
    const auto& mounts = promise->spec.container.mounts;
    return std::any_of(mounts.begin(), mounts.end(), [&](const job::Mount& mount) {
        if (mount.read_only) return false;
        if (mount.kind == job::MountKind::Bind) return is_copied(mount.source);
        const auto mounted = job::volumes_of({mount}, id.slot.index);
        return !mounted.empty() && is_copied(host_path(dependencies, mounted.front()));
    });
}

// A move has to work off a full disk too, even if that makes its pauses longer.
copier::SendOptions send_options(const Dependencies& dependencies, const Round& round,
                                 const std::string& directory) {
    const auto group =
        placement::copy_index(dependencies.cluster().view()).group(round.fetch.history);
    copier::SendOptions out{
        .index_file = directory + "/index",
        .spool_directory = directory,
        .max_pause_ms = round.plan.max_pause_ms,
        .may_bypass_spool = group && placement::is_move_target(*group->record, round.peer)};
    for (const auto& id : round.plan.volumes) {
        out.roots.push_back({to_string(id), volumes::path_of(dependencies.volume_root, id),
                             includes(round.plan.excluded, id)});
    }
    return out;
}

}  // namespace

void Senders::add(Round round) {
    for (Sender& older : senders_) {
        if (!has_same_receiver(older.round, round)) continue;
        if (!older.started) older.worker->end("superseded");
        older.superseded = true;
        superseding_.set_in(kSupersededGrace, [this] {
            for (const Sender& sender : senders_) {
                if (sender.superseded) sender.worker->end("superseded");
            }
        });
    }
    const auto at = senders_.insert(senders_.end(), Sender{.round = std::move(round)});
    at->worker = std::make_shared<Worker>(
        dependencies_,
        [this, at](const copier::Event& /*result*/) {
            senders_.erase(at);
            start_waiting();
        },
        [this, at](const auto& id) { return can_write(dependencies_, id, at->round.plan); });
    start_waiting();
}

// Backups limit themselves, and the replicas of a sealed group are down, so neither has to wait.
void Senders::start_waiting() {
    const auto& index = placement::copy_index(dependencies_.cluster().view());
    for (auto at = senders_.begin(); at != senders_.end(); ++at) {
        const auto precedes = [&](const Sender& older) {
            return has_same_receiver(older.round, at->round);
        };
        if (at->started || std::any_of(senders_.begin(), at, precedes)) continue;
        const auto group = index.group(at->round.fetch.history);
        const bool is_urgent = !at->round.local_copy.empty() ||
                               (group && group->record->phase == placement::GroupPhase::Sealed);
        const auto running = std::count_if(senders_.begin(), senders_.end(),
                                           [](const Sender& sender) { return sender.started; });
        if (is_urgent || running < kSendersMax) start(*at);
    }
}

void Senders::start(Sender& sender) {
    sender.started = true;
    if (!sender.round.local_copy.empty()) return launch(sender);  // A backup checks its volumes.
    dependencies_.examine(sender.round.plan.volumes,
                          [this, &sender, weak = std::weak_ptr{sender.worker}] {
                              const auto worker = weak.lock();
                              if (!worker || worker->has_ended()) return;
                              const auto& cluster = dependencies_.cluster();
                              const auto obstacle = placement::round_obstacle(
                                  cluster.view(), cluster.volumes(), sender.round.fetch.history);
                              if (!obstacle.empty()) return worker->end(obstacle);
                              launch(sender);
                          });
}

void Senders::launch(Sender& sender) {
    has_indexes_ = true;
    Round& round = sender.round;
    dependencies_.disks->run(
        {kIndexesPlace, "creating the index of a copy"},
        [root = dependencies_.volume_root, name = index_name(round), ids = round.plan.volumes,
         local_copy = round.local_copy] { return make_index(root, name, ids, local_copy); },
        [this, &round, weak = std::weak_ptr{sender.worker}](const Result<std::string>& made) {
            const auto worker = weak.lock();
            if (!worker) return;
            const auto options = send_options(
                dependencies_, round, index_path(dependencies_.volume_root, index_name(round)));
            if (!made && !options.may_bypass_spool) {
                dependencies_.log_event("volumes cannot be copied: " + made.error().detail);
                return worker->end(made.error().detail);
            }
            const auto stream = std::move(round.stream);
            worker->start(options, stream.get());
        });
}

void Senders::release(const job::VolumeId& volume, std::function<void(Result<void>)> done) {
    for (const Sender& sender : senders_) {
        if (includes(sender.round.plan.volumes, volume)) sender.worker->end("released");
    }
    dependencies_.disks->run(
        {kIndexesPlace, "removing the indexes of a volume"},
        [root = dependencies_.volume_root, volume] { return remove_indexes_of(root, volume); },
        std::move(done));
}

void Senders::records_changed() {
    for (const Sender& sender : senders_) {
        const Round& round = sender.round;
        if (!round.local_copy.empty()) continue;
        const auto plan = placement::plan_round(dependencies_.cluster().view(), round.peer,
                                                round.fetch.history, round.fetch.round);
        if (!plan) sender.worker->end(plan.error().detail);
    }
    if (has_indexes_ && !std::exchange(is_prune_due_, true)) {
        pruning_.set_in(kPruneDelay, [this] { prune(); });
    }
}

void Senders::prune() {
    is_prune_due_ = false;
    const auto& view = dependencies_.cluster().view();
    const auto& index = placement::copy_index(view);
    std::set<std::string> wanted;
    for (const auto& [key, copy] : index.copies()) {
        if (index.groups().contains({copy.history, view.self})) {
            wanted.insert(index_name(copy.history, copy.id));
        }
    }
    for (const Sender& sender : senders_) {
        wanted.insert(index_name(sender.round));
    }
    dependencies_.disks->run(
        {kIndexesPlace, "removing unused indexes"},
        [root = dependencies_.volume_root, wanted]() -> Result<bool> {
            return prune_indexes(root, wanted);
        },
        [this](const Result<bool>& left) {
            has_indexes_ = left.value_or(true) || !senders_.empty();
        });
}

}  // namespace shoal::host::copies
