// When the cluster state is due for a backup, and when a missing backup raises an alert.
#pragma once

#include "placement/model/view.h"

#include <map>
#include <string>

namespace shoal::placement {

// The members' records for the present backup target.
struct ExportStatus {
    WallTime saved{};                          // 0: never
    NodeId saved_by{};                         // zero if that node has failed since
    std::map<NodeId, std::string> failures{};  // since the last success
};

[[nodiscard]] ExportStatus export_status(const View& view, WallTime now);

// `target_set` is the time of `backup init`.
[[nodiscard]] WallTime export_due_at(const ExportStatus& status, WallTime target_set, WallTime now);
[[nodiscard]] bool should_export(const View& view, WallTime target_set, WallTime now);

// Says that the backup has failed or is overdue; otherwise it is empty.
[[nodiscard]] std::string export_problem(const View& view, const ExportStatus& status,
                                         WallTime now);

[[nodiscard]] bool has_export_record(const View& view, const NodeId& node);

// All nodes try a failing backup in turn. Only one of them is the subject of its alert, and that
// one stays so until the recovery.
[[nodiscard]] NodeId export_alert_subject(const View& view, const ExportStatus& status);

}  // namespace shoal::placement
