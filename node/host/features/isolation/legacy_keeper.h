// Keeps the records of legacy access: writes them for the jobs that predate the isolation, notes
// which jobs use that access, and deletes void records.
#pragma once

#include "node/host/core/changes.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/core/member.h"
#include "node/platform/sys/alarm.h"

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace shoal::host::isolation {

class LegacyKeeper : public std::enable_shared_from_this<LegacyKeeper> {
public:
    LegacyKeeper(asio::io_context& loop, Member& member, Changes& changes)
        : member_(member), changes_(changes), alarm_(loop) {}

    // Call it once. It repeats itself whenever there may be something to do.
    void update();

private:
    using Writes = std::map<std::string, std::optional<LegacyRecord>>;  // by job

    [[nodiscard]] Writes missing_records(const Policy& policy) const;
    void add_uses(const Policy& policy, Writes& writes) const;
    void store_record(const std::string& job, const std::optional<LegacyRecord>& record);
    void await_work(const Changes::Prefixes& prefixes, std::chrono::milliseconds limit);

    Member& member_;
    Changes& changes_;
    Alarm alarm_;
};

}  // namespace shoal::host::isolation
