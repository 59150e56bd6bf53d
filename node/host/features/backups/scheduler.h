// Starts the backups of this node's groups when they are due. Without any, it only wakes when a
// job or a volume changes.
#pragma once

#include "node/host/core/changes.h"
#include "node/host/features/backups/actions.h"
#include "node/platform/sys/alarm.h"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::backup {

class Scheduler : public std::enable_shared_from_this<Scheduler> {
public:
    Scheduler(asio::io_context& loop, Member& member, std::shared_ptr<Worker> worker)
        : member_(member), worker_(std::move(worker)), alarm_(loop) {}

    void watch(Changes& changes);

private:
    struct Failures {
        unsigned count = 0;
        WallTime last{};
    };

    bool is_any_job_asking();
    void check();
    void tidy(const std::vector<Plan>& own);
    void start(const Plan& plan);

    Member& member_;
    std::shared_ptr<Worker> worker_;
    Alarm alarm_;
    bool is_busy_ = false;
    std::uint64_t position_ = 0;                // in View::changed_jobs
    std::set<std::string> asking_;              // the jobs that want backups
    std::optional<Words> local_copies_;         // that were wanted at the last tidy()
    std::map<std::string, Failures> failures_;  // in a row, by Plan::key()
};

}  // namespace shoal::host::backup
