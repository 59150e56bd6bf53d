#include "node/host/core/volume_guard.h"

#include "node/host/volumes/directories.h"
#include "placement/rules/copy_rules.h"

#include <chrono>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kVolumeCheckInterval{2};

// Marks the mounts of used volumes as external, and returns those volumes.
std::vector<job::VolumeId> mark_used_volumes(const ClusterView& cluster,
                                             placement::StartContainer& request) {
    std::vector<job::VolumeId> used;
    for (job::Mount& mount : request.container.mounts) {
        for (const auto& id : job::volumes_of({mount}, request.id.slot.index)) {
            const auto* record = cluster.volumes().find(id);
            mount.external = record != nullptr && record->used;
            if (mount.external) used.push_back(id);
        }
    }
    return used;
}

// The command that continues without the directory, and loses the least data.
std::string remedy_for_lost_volume(const ClusterView& cluster, const job::VolumeId& id) {
    const auto& view = cluster.view();
    const auto name = to_string(id);
    const auto* record = cluster.volumes().find(id);
    const bool is_host_directory = record != nullptr && !record->path.empty();
    if (is_host_directory) {
        return "if that disk is lost, remove the job, run 'shoal volume rm " + name +
               "', which keeps " + record->path + ", and deploy the job again";
    }
    for (const auto& copy : placement::usable_copies(view, id)) {
        // A kept copy has older data, which only a person can judge.
        if (copy.node == view.self || copy->state != placement::CopyState::Standby) continue;
        return "if the data is lost, use the standby: shoal volume use " + name + " --node " +
               view.name_of(copy.node) + " --copy " + placement::show_copy_id(copy->id) +
               " --force";
    }
    const auto* backup = placement::backup_of(view, id);
    if (backup != nullptr && !backup->snapshot.empty()) {
        return "if the data is lost: shoal backup restore " + name;
    }
    if (placement::has_copy(view, id))
        return "'shoal volume inspect " + name + "' lists its copies";
    return "to start empty, remove the job" +
           (record != nullptr && !record->job.empty() ? ""
                                                      : ", run 'shoal volume rm " + name + "',") +
           " and deploy the job again";
}

}  // namespace

VolumeGuard::VolumeGuard(asio::io_context& loop, const ClusterView& cluster, std::string root,
                         std::shared_ptr<Disks> disks, Listener listener)
    : loop_(loop),
      cluster_(cluster),
      root_(std::move(root)),
      disks_(std::move(disks)),
      listener_(std::move(listener)) {}

void VolumeGuard::start(placement::StartContainer request) {
    const auto pending = std::make_shared<PendingStart>(std::move(request), loop_);
    pending_[pending->request.id] = pending;
    check(pending);
}

void VolumeGuard::cancel(const placement::ContainerId& id) {
    pending_.erase(id);
}

void VolumeGuard::check(const Pending& pending) {
    using Missing = Result<std::optional<job::VolumeId>>;
    const auto used = mark_used_volumes(cluster_, pending->request);
    if (used.empty()) return finish_check(pending, std::nullopt);
    disks_->run(
        {volumes::place_of(used.front()), "looking for a volume"},
        [root = root_, used]() -> Missing {
            for (const auto& id : used) {
                if (!volumes::is_there(root, id)) return id;
            }
            return std::nullopt;
        },
        [this, weak = std::weak_ptr{pending}, first = used.front()](const Missing& missing) {
            if (const auto alive = weak.lock()) finish_check(alive, missing.value_or(first));
        });
}

void VolumeGuard::finish_check(const Pending& pending,
                               const std::optional<job::VolumeId>& missing) {
    const placement::ContainerId& id = pending->request.id;
    if (cluster_.ledger().find(placement::replica_id(id)) == nullptr) return cancel(id);
    if (!missing) {
        pending_.erase(id);
        return listener_.start(pending->request);
    }
    pending->retry.set_in(kVolumeCheckInterval, [this, weak = std::weak_ptr{pending}] {
        if (const auto alive = weak.lock()) check(alive);
    });
    const auto reason = "waits for volume " + to_string(*missing) + ", whose directory " +
                        volumes::path_of(root_, *missing) + " is missing; mount its disk; " +
                        remedy_for_lost_volume(cluster_, *missing);
    if (std::exchange(pending->reason, reason) == reason) return;
    listener_.log_event(to_string(id.slot) + " " + reason);
    listener_.waits(id, reason);
}

}  // namespace shoal::host
