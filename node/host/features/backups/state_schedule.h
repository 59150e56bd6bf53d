// Exports the cluster state when no backup has done so for a day. Each node publishes the result
// of its last export, and the nodes take turns until one succeeds.
#pragma once

#include "node/host/core/changes.h"
#include "node/host/features/backups/actions.h"
#include "node/platform/sys/alarm.h"

#include <memory>
#include <optional>
#include <string>

namespace shoal::host::backup {

// `failure` is empty after a success. It blocks.
void publish_export_result(const Task& task, const std::string& failure);

// The line for `shoal status` if the export has failed or is overdue.
[[nodiscard]] std::optional<std::string> export_warning(const Member& member);

class StateSchedule : public std::enable_shared_from_this<StateSchedule> {
public:
    StateSchedule(asio::io_context& loop, Member& member, std::shared_ptr<Worker> worker)
        : member_(member), worker_(std::move(worker)), alarm_(loop) {}

    void watch(Changes& changes);

private:
    void check();
    void check_in(Duration delay);
    void start(Target target);

    Member& member_;
    std::shared_ptr<Worker> worker_;
    Alarm alarm_;
    bool is_busy_ = false;
    std::optional<Instant> due_since_;  // or the end of this node's last attempt
    unsigned attempts_ = 0;             // since the export became due
};

}  // namespace shoal::host::backup
