#include "placement/rules/state_export.h"

#include "placement/model/copy_index.h"
#include "placement/model/state_backup.h"

namespace shoal::placement {
namespace {

constexpr std::int64_t kExportHourMs = 3'600'000;
constexpr std::int64_t kExportEveryMs = 24 * kExportHourMs;
constexpr std::int64_t kExportOverdueMs = kExportEveryMs + 6 * kExportHourMs;

bool is_from_wrong_clock(WallTime time, WallTime now) {
    return time.ms > now.ms + kExportHourMs;
}

const std::map<NodeId, BackupRecord>& export_records(const View& view) {
    static const std::map<NodeId, BackupRecord> kNoRecords;
    const auto& backups = copy_index(view).backups();
    const auto found = backups.find(state_backup_id());
    return found == backups.end() ? kNoRecords : found->second;
}

}  // namespace

ExportStatus export_status(const View& view, WallTime now) {
    ExportStatus out;
    const auto target = view.secrets.all().find(kBackupTargetSecret);
    if (target == view.secrets.all().end()) return out;
    for (const auto& [node, record] : export_records(view)) {
        if (record.target != target->second.project || is_from_wrong_clock(record.time, now) ||
            record.time < out.saved) {
            continue;
        }
        if (record.time > out.saved) out = {.saved = record.time};
        if (record.error.empty()) {
            out.saved_by = node;
        } else if (!view.has_left(node)) {
            out.failures[node] = record.error;
        }
    }
    return out;
}

WallTime export_due_at(const ExportStatus& status, WallTime target_set, WallTime now) {
    if (status.saved != WallTime{}) return {status.saved.ms + kExportEveryMs};
    // The first export waits for an hour, so that a new cluster is restored or filled before it.
    return is_from_wrong_clock(target_set, now) ? now : WallTime{target_set.ms + kExportHourMs};
}

bool should_export(const View& view, WallTime target_set, WallTime now) {
    // The outdated state of an isolated node must not become the newest backup.
    if (view.excluded || !view.reaches_half()) return false;
    const auto status = export_status(view, now);
    return !status.failures.empty() || export_due_at(status, target_set, now) <= now;
}

std::string export_problem(const View& view, const ExportStatus& status, WallTime now) {
    const std::string subject = "the backup of jobs, values and secrets ";
    if (!status.failures.empty()) {
        const auto& [node, error] = *status.failures.begin();
        return subject + "failed on " + view.name_of(node) + ": " + error;
    }
    const bool is_overdue =
        status.saved != WallTime{} && now.ms - status.saved.ms > kExportOverdueMs;
    return is_overdue ? subject + "is overdue" : "";
}

bool has_export_record(const View& view, const NodeId& node) {
    return export_records(view).contains(node);
}

NodeId export_alert_subject(const View& view, const ExportStatus& status) {
    for (const auto& [node, record] : export_records(view)) {
        const Alert* last =
            newest_alert(view.notes.joined(node_note(node)).alerts, AlertKind::BackupFailed);
        if (last != nullptr && is_outage(last->kind) && !view.has_left(node)) return node;
    }
    return status.failures.empty() ? status.saved_by : status.failures.begin()->first;
}

}  // namespace shoal::placement
