#include "node/host/core/audit_log.h"

#include "node/platform/sys/contain.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <utility>

namespace shoal::host {
namespace {

// The series have 64 MiB in all. A caller without a token can fill only the last two.
constexpr std::array<AuditSeries, 3> kAuditSeries{{{"api", 8}, {"compatible", 4}, {"denied", 4}}};

constexpr std::chrono::milliseconds kAuditInterval{250};
constexpr std::chrono::seconds kAuditReadTimeout{20};
constexpr std::size_t kAuditPendingMax = 3U << 20U;  // for each series; less than one file
constexpr std::size_t kAuditWritesMax = 8;
constexpr std::size_t kAuditFieldMax = 1024;

std::size_t audit_series_of(const AuditEntry& entry) {
    if (entry.is_denied()) return 2;
    return entry.api.empty() ? 0 : 1;
}

const char* audit_result_of(const AuditEntry& entry) {
    if (entry.is_denied()) return "denied";
    // After these, a write may have taken effect anyway.
    if (entry.status == 0 || entry.status == 503 || entry.status == 504) return "unknown";
    return entry.status < 400 ? "ok" : "failed";
}

// Returns one line of ASCII of limited length, whatever the fields contain.
std::string audit_line(const AuditEntry& entry, WallTime time) {
    auto line = nlohmann::ordered_json::object();
    const auto add = [&line](const char* name, const std::string& text) {
        if (!text.empty()) line[name] = text.substr(0, kAuditFieldMax);
    };
    add("time", show_time(time));
    add("who", entry.who);
    add("from", entry.from);
    add("api", entry.api);
    add("action", entry.action);
    add("object", entry.object);
    add("program", entry.program);
    add("target", entry.target);
    line["status"] = entry.status;
    line["result"] = audit_result_of(entry);
    return line.dump(-1, ' ', true, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace

AuditLog::AuditLog(asio::io_context& loop, const Clock& clock, std::string directory)
    : clock_(clock),
      directory_(std::move(directory)),
      agent_log_([](const std::string& line) { spdlog::warn("audit: {}", line); }),
      alarm_(loop),
      disks_(loop.get_executor()) {}

AuditLog::~AuditLog() {
    contain("writing the audit log", [this] { write_pending(); });
}

void AuditLog::record(const AuditEntry& entry) {
    const auto line = audit_line(entry, clock_.wall());
    // allow() logs the other entries, but it sees neither programs nor all refusals.
    if (entry.is_denied()) {
        agent_log_.say(clock_.now(), std::to_string(entry.status), line);
    } else if (!entry.program.empty()) {
        spdlog::info("audit: {}", line);
    }
    auto& pending = pending_.at(audit_series_of(entry));
    if (pending.size() + line.size() >= kAuditPendingMax) return lose(1, "the disk is too slow");
    pending.append(line).push_back('\n');
    if (!is_alarm_set_) write_periodically();
}

void AuditLog::read(AuditQuery query, std::function<void(Result<AuditPage>)> done) {
    if (writes_ < kAuditWritesMax) write_pending();
    disks_.run(
        {directory_, "reading the audit log", kAuditReadTimeout},
        [directory = directory_, query = std::move(query)] {
            return read_audit_page(directory, query);
        },
        std::move(done));
}

void AuditLog::write_periodically() {
    is_alarm_set_ = false;
    const auto is_empty = [](const std::string& lines) { return lines.empty(); };
    if (std::all_of(pending_.begin(), pending_.end(), is_empty)) return;
    if (writes_ == 0) write_pending();
    alarm_.set_in(kAuditInterval, [this] { write_periodically(); });
    is_alarm_set_ = true;
}

void AuditLog::write_pending() {
    for (std::size_t series = 0; series < pending_.size(); ++series) {
        auto batch = std::exchange(pending_.at(series), std::string{});
        if (batch.empty()) continue;
        const auto entries =
            static_cast<std::uint64_t>(std::count(batch.begin(), batch.end(), '\n'));
        disks_.run(
            {directory_, "writing the audit log"},
            [directory = directory_, series, lines = std::move(batch)] {
                return append_audit_lines(directory, kAuditSeries.at(series), lines);
            },
            [this, entries](const Result<void>& written) {
                --writes_;
                if (!written) return lose(entries, written.error().detail);
                problem_.clear();
            });
        ++writes_;
    }
}

void AuditLog::lose(std::uint64_t entries, const std::string& reason) {
    lost_ += entries;
    problem_ = reason;
    agent_log_.say(clock_.now(), "lost", "entries are being lost: " + reason);
}

}  // namespace shoal::host
