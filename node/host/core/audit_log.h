// The audit log of this node: who has changed what, and who was refused (docs/reference/audit.md).
#pragma once

#include "node/host/core/audit_files.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/sys/clock.h"
#include "node/platform/sys/disks.h"
#include "node/platform/sys/limited_log.h"

#include <asio/io_context.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

namespace shoal::host {

// The fields may contain any bytes. They must not contain a secret.
struct AuditEntry {
    std::string who{};
    std::string from{};     // the process, address or node that sent the request
    std::string api{};      // the compatible API; empty for shoal's own API
    std::string action{};   // an HTTP method, or "EXEC"
    std::string object{};   // a path
    std::string program{};  // of an exec
    std::string target{};   // the node to which the request was forwarded
    int status = 0;         // of the response; 0 if there was none

    [[nodiscard]] bool is_denied() const { return status == 401 || status == 403; }
};

class AuditLog {
public:
    AuditLog(asio::io_context& loop, const Clock& clock, std::string directory);
    ~AuditLog();
    AuditLog(const AuditLog&) = delete;
    AuditLog& operator=(const AuditLog&) = delete;
    AuditLog(AuditLog&&) = delete;
    AuditLog& operator=(AuditLog&&) = delete;

    // Never waits: entries are written in batches, at most four times a second.
    void record(const AuditEntry& entry);

    // The page includes the entries that are not written yet.
    void read(AuditQuery query, std::function<void(Result<AuditPage>)> done);

    // The number of entries that could not be written since the agent started.
    [[nodiscard]] std::uint64_t lost() const { return lost_; }

    // Why entries are being lost. It is empty again after a successful write.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    void write_periodically();
    void write_pending();
    void lose(std::uint64_t entries, const std::string& reason);

    const Clock& clock_;
    std::string directory_;
    std::array<std::string, 3> pending_{};  // lines, by series
    std::size_t writes_ = 0;                // batches that the disk has not finished
    bool is_alarm_set_ = false;
    std::uint64_t lost_ = 0;
    std::string problem_;
    LimitedLog agent_log_;
    Alarm alarm_;
    Disks disks_;
};

}  // namespace shoal::host
