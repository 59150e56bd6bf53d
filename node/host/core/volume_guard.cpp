#include "node/host/core/volume_guard.h"

#include "node/host/core/volume_monitor.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/volume_identity.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kVolumeCheckInterval{2};

// Marks the volumes that must not be created as external. Returns why the start waits, if it does.
std::string check_mounts(const ClusterView& cluster, placement::StartContainer& request) {
    for (job::Mount& mount : request.container.mounts) {
        for (const auto& id : job::volumes_of({mount}, request.id.slot.index)) {
            const auto* record = cluster.volumes().find(id);
            mount.external = record != nullptr && record->used &&
                             record->condition != placement::VolumeCondition::Reset;
            if (record == nullptr || !placement::delays_start(cluster.view(), id, *record))
                continue;
            return fmt::format("waits for volume {}: {}", to_string(id),
                               volume_decision(cluster.view(), cluster.self(), id, *record));
        }
    }
    return {};
}

// The command that continues without the directory, and loses the least data.
std::string remedy_for_lost_volume(const placement::View& view, const NodeId& node,
                                   const job::VolumeId& id) {
    const auto name = to_string(id);
    for (const auto& copy : placement::usable_copies(view, id)) {
        // A kept copy has older data, which only a person can judge.
        if (copy.node == node || copy->state != placement::CopyState::Standby) continue;
        const auto group = placement::copy_index(view).group(copy->history);
        if (group && std::ranges::count(group->record->options.exclude, id.name) != 0) continue;
        return fmt::format("use the standby: shoal volume use {} --node {} --copy {} --force", name,
                           view.name_of(copy.node), placement::show_copy_id(copy->id));
    }
    const auto* backup = placement::backup_of(view, id);
    if (backup != nullptr && !backup->snapshot.empty())
        return "use the backup: shoal backup restore " + name;
    return "start empty: shoal volume accept " + name;
}

}  // namespace

std::string volume_decision(const placement::View& view, const NodeId& node,
                            const job::VolumeId& id, const placement::VolumeRecord& record) {
    const auto where = view.name_of(node);
    const auto accept = "shoal volume accept " + to_string(id);
    if (record.condition == placement::VolumeCondition::Lost) {
        return fmt::format("its directory on {} is missing or empty; mount its disk, or {}", where,
                           remedy_for_lost_volume(view, node, id));
    }
    if (node == view.self && view.unconfirmed_volumes.contains(id)) {
        return fmt::format(
            "a standby may have taken over while {} was away; start the other nodes, or continue "
            "with the data here: {}, or for all such volumes: shoal volume accept --isolated",
            where, accept);
    }
    if (record.condition == placement::VolumeCondition::Changed) {
        return fmt::format(
            "its directory on {} was replaced, so standbys, moves and the pruning of backups wait; "
            "if it has the right data: {}",
            where, accept);
    }
    if (!record.rewound) return {};
    return fmt::format(
        "{} has returned to an earlier state, so the volume may lack later writes; if it has the "
        "right data: {}",
        where, accept);
}

VolumeGuard::VolumeGuard(asio::io_context& loop, const ClusterView& cluster, VolumeMonitor* monitor,
                         Listener listener)
    : loop_(loop), cluster_(cluster), monitor_(monitor), listener_(std::move(listener)) {}

void VolumeGuard::start(placement::StartContainer request) {
    const auto pending = std::make_shared<PendingStart>(std::move(request), loop_);
    pending_[pending->request.id] = pending;
    check(pending);
}

void VolumeGuard::cancel(const placement::ContainerId& id) {
    pending_.erase(id);
}

void VolumeGuard::check(const Pending& pending) {
    const auto& request = pending->request;
    auto volumes = job::volumes_of(request.container.mounts, request.id.slot.index);
    if (volumes.empty()) return finish_check(pending);
    monitor_->examine(std::move(volumes), [this, weak = std::weak_ptr{pending}] {
        if (const auto alive = weak.lock()) finish_check(alive);
    });
}

void VolumeGuard::finish_check(const Pending& pending) {
    const placement::ContainerId& id = pending->request.id;
    if (cluster_.ledger().find(placement::replica_id(id)) == nullptr) return cancel(id);
    const auto reason = check_mounts(cluster_, pending->request);
    if (reason.empty()) {
        pending_.erase(id);
        return listener_.start(pending->request);
    }
    pending->retry.set_in(kVolumeCheckInterval, [this, weak = std::weak_ptr{pending}] {
        if (const auto alive = weak.lock()) check(alive);
    });
    if (std::exchange(pending->reason, reason) == reason) return;
    listener_.log_event(to_string(id.slot) + " " + reason);
    listener_.waits(id, reason);
}

}  // namespace shoal::host
