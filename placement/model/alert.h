// What notes record about alerts: which ones were raised, and which webhooks have received them.
// See controllers/alerts.md.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/time.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::size_t kAlertsKept = 2;  // of each series
inline constexpr std::size_t kAlertMessageMax = 600;

enum class AlertKind : std::uint8_t {
    JobDown = 0,
    JobUp = 1,
    ReleaseFailed = 2,
    ReleaseRolledBack = 3,
    RunFailed = 4,
    RunMissed = 5,
    NodeDown = 6,
    NodeUp = 7,
    // No note records these two.
    Heartbeat = 8,
    Test = 9,
    // These concern the volumes of a job.
    StandbyLate = 10,
    StandbyReady = 11,
    CopyKept = 12,
    CopyCleared = 13,
    BackupFailed = 14,
    BackupOk = 15,
    // These concern the routes of a job.
    CertificateExpiring = 16,
    CertificateOk = 17,
    ReleaseStalled = 18,
    // These concern the disks of a node.
    DiskFilling = 19,
    DiskOk = 20,
    // These concern the limits of the cluster state.
    LimitNear = 21,
    LimitOk = 22,
    // These concern a floating address.
    AddressDown = 23,
    AddressUp = 24,
    AddressConflict = 25,
    AddressOk = 26,
    ImageOutdated = 27,
};

[[nodiscard]] constexpr bool valid(AlertKind kind) {
    return kind <= AlertKind::ImageOutdated;
}

// No webhook subscribes to tests, so this node does not send the kinds of newer nodes.
[[nodiscard]] constexpr AlertKind if_unknown(AlertKind /*kind*/) {
    return AlertKind::Test;
}

// "job.down"
[[nodiscard]] std::string_view to_string(AlertKind kind);
// Accepts the kinds that a webhook can subscribe to.
[[nodiscard]] std::optional<AlertKind> parse_alert_kind(std::string_view text);

// An outage is any condition that lasts until its recovery, which is the next kind.
[[nodiscard]] constexpr bool is_outage(AlertKind kind) {
    return kind == AlertKind::JobDown || kind == AlertKind::NodeDown ||
           kind == AlertKind::StandbyLate || kind == AlertKind::CopyKept ||
           kind == AlertKind::BackupFailed || kind == AlertKind::CertificateExpiring ||
           kind == AlertKind::DiskFilling || kind == AlertKind::LimitNear ||
           kind == AlertKind::AddressDown || kind == AlertKind::AddressConflict;
}

[[nodiscard]] constexpr AlertKind recovery_of(AlertKind outage) {
    return static_cast<AlertKind>(static_cast<std::uint8_t>(outage) + 1);
}

// An outage and its recovery are numbered in one series. Every other kind is a series of its own.
[[nodiscard]] constexpr AlertKind series_of(AlertKind kind) {
    if (kind == AlertKind::JobDown) return kind;
    const auto previous = static_cast<AlertKind>(static_cast<std::uint8_t>(kind) - 1);
    return is_outage(previous) ? previous : kind;
}

// The webhook of a project receives these kinds only if it lists them.
[[nodiscard]] constexpr bool is_about_node(AlertKind kind) {
    return series_of(kind) == AlertKind::NodeDown || series_of(kind) == AlertKind::DiskFilling ||
           series_of(kind) == AlertKind::LimitNear || series_of(kind) == AlertKind::AddressDown ||
           series_of(kind) == AlertKind::AddressConflict;
}

using WebhookId = std::uint64_t;

struct Alert {
    AlertKind kind = AlertKind::Test;
    // Rises within the series: a counter, the generation of a release, or the time of a run.
    std::uint64_t number = 0;
    // Of the job when its outage began. It keeps IDs unique if the job is created again.
    std::uint64_t generation = 0;
    WallTime at{};
    // The node that raised the alert, and how many of the members were present for it.
    std::string node{};
    std::uint32_t sees = 0;
    std::uint32_t members = 0;
    std::string message{};
    std::vector<WebhookId> webhooks{};  // those that it is addressed to
    std::vector<WebhookId> told{};      // those of them that need no further attempt
    friend bool operator==(const Alert&, const Alert&) = default;

    [[nodiscard]] bool is_from_minority() const { return std::uint64_t{sees} * 2 < members; }
};

auto fields(Is<Alert> auto& v) {
    return std::tie(v.kind, v.number, v.generation, v.at, v.node, v.sees, v.members, v.message,
                    v.webhooks, v.told);
}

// The result of the last request to a webhook. Of two, the greater one counts.
struct WebhookStatus {
    std::uint64_t number = 0;  // rises with each change
    WebhookId webhook = 0;
    std::string error{};  // empty: the request succeeded
    std::string node{};   // the sender
    WallTime since{};
    friend auto operator<=>(const WebhookStatus&, const WebhookStatus&) = default;
};

auto fields(Is<WebhookStatus> auto& v) {
    return std::tie(v.number, v.webhook, v.error, v.node, v.since);
}

// Returns the newest alerts of each series, in ascending order of series and number.
[[nodiscard]] std::vector<Alert> join_alerts(const std::vector<Alert>& a,
                                             const std::vector<Alert>& b);

// Returns null if the series has no alert. `alerts` is a result of join_alerts().
[[nodiscard]] const Alert* newest_alert(const std::vector<Alert>& alerts, AlertKind series);

// Nodes, addresses and webhooks have notes too. No job can have their names, which contain a colon.
[[nodiscard]] std::string node_note(const NodeId& node);
[[nodiscard]] std::string webhook_note(const std::string& webhook);
[[nodiscard]] std::string address_note(const std::string& address);
[[nodiscard]] std::optional<std::string> address_of_note(std::string_view note);
[[nodiscard]] std::optional<NodeId> node_of_note(std::string_view note);
[[nodiscard]] std::optional<std::string> webhook_of_note(std::string_view note);

// The same on every node that sends the alert. `note` is the name of the note that holds it.
[[nodiscard]] std::string alert_id(const std::string& note, const Alert& alert);

}  // namespace shoal::placement
