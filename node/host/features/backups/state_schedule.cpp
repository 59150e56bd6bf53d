#include "node/host/features/backups/state_schedule.h"

#include "node/agent/secret_content.h"
#include "node/host/features/backups/tasks.h"
#include "placement/model/state_backup.h"
#include "placement/rules/state_export.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

WallTime target_set_at(const ClusterView& cluster) {
    const auto* set = cluster.store().find(agent::secret_key(kTargetSecret));
    return set == nullptr ? WallTime{} : set->wall;
}

// The number of nodes that get their turn before this one. The first is known to reach the target.
int exporters_ahead(const ClusterView& cluster, WallTime now) {
    const auto& view = cluster.view();
    const auto status = placement::export_status(view, now);
    const auto* set = cluster.store().find(agent::secret_key(kTargetSecret));
    const NodeId first =
        status.saved_by.is_zero() && set != nullptr ? set->author : status.saved_by;
    if (first == view.self) return 0;
    return static_cast<int>(std::ranges::count_if(view.peers, [&](const auto& peer) {
        const NodeId& node = peer.first;
        return view.is_present(node) && !status.failures.contains(node) &&
               (node == first || node < view.self);
    }));
}

}  // namespace

void publish_export_result(const Task& task, const std::string& failure) {
    if (!failure.empty()) spdlog::warn("backup of the cluster state: {}", failure);
    (void)task.worker->on_loop<void>([&](Member& member) {
        const auto now = member.clock().wall();
        const auto saved = placement::export_status(member.cluster().view(), now).saved;
        const placement::BackupRecord record{
            .time = failure.empty() ? WallTime{std::max(now.ms, saved.ms + 1)} : saved,
            .attempted = now,
            .error = public_part(failure),
            .target = task.target.id};
        agent::HostFacts out;
        out.facts.push_back({placement::kStateBackupKey, Blob{placement::encode_backup(record)}});
        member.publish(std::move(out));
        return Result<void>{};
    });
}

std::optional<std::string> export_warning(const Member& member) {
    const auto& cluster = member.cluster();
    if (!find_target(cluster)) return std::nullopt;
    const auto now = member.clock().wall();
    const auto status = placement::export_status(cluster.view(), now);
    if (!status.failures.empty())
        return placement::export_problem(cluster.view(), status, now) + "; shoal backup now";
    const auto due = placement::export_due_at(status, target_set_at(cluster), now);
    if (now.ms - due.ms <= kOverdueMs) return std::nullopt;
    return fmt::format(
        "the backup of jobs, values and secrets has been due since {}; shoal backup now",
        show_time(due));
}

void StateSchedule::watch(Changes& changes) {
    changes.await({placement::kStateBackupKey, "node/", agent::secret_key(kTargetSecret)},
                  changes.now(), std::chrono::years{100}, [weak = weak_from_this(), &changes] {
                      if (const auto self = weak.lock()) self->watch(changes);
                  });
    check();
}

void StateSchedule::check_in(Duration delay) {
    alarm_.set_in(delay, [this] {
        is_busy_ = false;
        check();
    });
}

void StateSchedule::check() {
    using std::chrono::minutes;
    if (is_busy_) return;
    alarm_.call_off();
    auto target = find_target(member_.cluster());
    if (!target) return;
    if (!member_.cluster().settled()) return check_in(std::chrono::seconds{1});
    const auto& cluster = member_.cluster();
    const auto wall = member_.clock().wall();
    if (!placement::should_export(cluster.view(), target_set_at(cluster), wall)) {
        due_since_.reset();
        attempts_ = 0;
        return check_in(minutes{10});
    }
    const auto now = member_.clock().now();
    if (!due_since_) due_since_ = now;
    // A turn is limited, because a node of an older release never uses its own.
    const auto turn = *due_since_ + (attempts_ == 0 ? minutes{10} * exporters_ahead(cluster, wall)
                                                    : minutes{1U << std::min(attempts_ - 1, 8U)});
    if (now < turn) return check_in(turn - now);
    start(std::move(*target));
}

void StateSchedule::start(Target target) {
    is_busy_ = true;
    ++attempts_;
    run_task(member_, "export", {.worker = worker_, .target = std::move(target), .here = true},
             [weak = weak_from_this()](const Result<json>&) {
                 const auto self = weak.lock();
                 if (!self) return;
                 self->due_since_ = self->member_.clock().now();
                 // The new record can be read once it is on disk.
                 self->check_in(std::chrono::seconds{2});
             });
}

}  // namespace shoal::host::backup
