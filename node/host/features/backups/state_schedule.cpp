#include "node/host/features/backups/state_schedule.h"

#include "node/agent/secret_content.h"
#include "node/host/features/backups/tasks.h"
#include "placement/controllers/alert_conditions.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

// A BackupRecord in each node's log. It names no volume, so placement and older nodes ignore it.
// The `time` of a failure is that of the last success which its node knew.
constexpr const char* kExportKey = "backup/state";

struct ExportStatus {
    WallTime saved{};
    WallTime due{};
    NodeId preferred{};                        // It is known to reach the target.
    std::map<NodeId, std::string> failures{};  // since the last success
};

std::map<NodeId, placement::BackupRecord> export_records(const Member& member,
                                                         const Target& target) {
    std::map<NodeId, placement::BackupRecord> out;
    const auto read = [&](const NodeId& node, const store::OriginLog& log) {
        const auto found = log.records().find(kExportKey);
        if (found == log.records().end() || found->second.record.tombstone) return;
        const auto record = placement::decode_backup(found->second.record.value.view());
        if (!record || record->target != target.id) return;
        if (!is_in_future(record->time, member.clock().wall())) out[node] = *record;
    };
    const auto store = member.cluster().store();
    for (const auto& [node, log] : store.logs()) {
        read(node, log);
    }
    read(member.cluster().self(), store.own_log());
    return out;
}

ExportStatus export_status(const Member& member, const Target& target) {
    ExportStatus out{.due = member.clock().wall()};
    // The first export waits for an hour, so that a new cluster is restored or filled before it.
    if (const auto* set = member.cluster().store().find(agent::secret_key(kTargetSecret))) {
        out.preferred = set->author;
        if (!is_in_future(set->wall, out.due)) out.due = {set->wall.ms + kHourMs};
    }
    const auto records = export_records(member, target);
    for (const auto& [node, record] : records) {
        out.saved = std::max(out.saved, record.time);
    }
    if (out.saved != WallTime{}) out.due = {out.saved.ms + kDayMs};
    for (const auto& [node, record] : records) {
        if (record.time != out.saved) continue;
        if (record.error.empty()) out.preferred = node;
        if (!record.error.empty()) out.failures[node] = record.error;
    }
    return out;
}

// The number of nodes that get their turn before this one.
int exporters_ahead(const placement::View& view, const ExportStatus& status) {
    if (status.preferred == view.self) return 0;
    return static_cast<int>(std::ranges::count_if(view.peers, [&](const auto& peer) {
        const NodeId& node = peer.first;
        return view.is_present(node) && !status.failures.contains(node) &&
               (node == status.preferred || node < view.self);
    }));
}

}  // namespace

void publish_export_result(const Task& task, const std::string& failure) {
    if (!failure.empty()) spdlog::warn("backup of the cluster state: {}", failure);
    (void)task.worker->on_loop<void>([&](Member& member) {
        const auto now = member.clock().wall();
        const auto saved = export_status(member, task.target).saved;
        const placement::BackupRecord record{
            .time = failure.empty() ? WallTime{std::max(now.ms, saved.ms + 1)} : saved,
            .attempted = now,
            .error = public_part(failure),
            .target = task.target.id};
        agent::HostFacts out;
        out.facts.push_back({kExportKey, Blob{placement::encode_backup(record)}});
        member.publish(std::move(out));
        return Result<void>{};
    });
}

std::optional<std::string> export_warning(const Member& member) {
    const auto target = find_target(member.cluster());
    if (!target) return std::nullopt;
    const auto status = export_status(member, *target);
    if (!status.failures.empty()) {
        const auto& [node, failure] = *status.failures.begin();
        return fmt::format(
            "the backup of jobs, values and secrets failed on {}: {}; shoal backup now",
            member.cluster().view().name_of(node), failure);
    }
    if (member.clock().wall().ms - status.due.ms <= kOverdueMs) return std::nullopt;
    return fmt::format(
        "the backup of jobs, values and secrets has been due since {}; shoal backup now",
        show_time(status.due));
}

void StateSchedule::watch(Changes& changes) {
    changes.await({kExportKey, "node/", agent::secret_key(kTargetSecret)}, changes.now(),
                  std::chrono::years{100}, [weak = weak_from_this(), &changes] {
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
    const auto& view = member_.cluster().view();
    const auto status = export_status(member_, *target);
    const bool is_due = !status.failures.empty() || status.due <= member_.clock().wall();
    // The outdated state of an isolated node must not become the newest backup.
    if (!is_due || view.excluded || placement::is_in_minority(view)) {
        due_since_.reset();
        attempts_ = 0;
        return check_in(minutes{10});
    }
    const auto now = member_.clock().now();
    if (!due_since_) due_since_ = now;
    // A turn is limited, because a node of an older release never uses its own.
    const auto turn = *due_since_ + (attempts_ == 0 ? minutes{10} * exporters_ahead(view, status)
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
