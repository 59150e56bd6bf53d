#include "node/host/features/alerts/alert_request.h"

#include "node/job/names.h"
#include "node/platform/sys/clock.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string_view>

namespace shoal::host {
namespace {

using nlohmann::json;
using placement::AlertKind;

// Slack reads these three characters as markup, with which a health check's output could notify a
// whole channel.
std::string escaped_for_slack(std::string_view text) {
    std::string out;
    for (const char c : text) {
        if (c == '&') {
            out += "&amp;";
        } else if (c == '<') {
            out += "&lt;";
        } else if (c == '>') {
            out += "&gt;";
        } else {
            out += c;
        }
    }
    return out;
}

json plain_alert_body(const placement::SendAlert& send, const std::string& cluster) {
    const auto& alert = send.alert;
    return {{"id", send.id},
            {"kind", std::string{to_string(alert.kind)}},
            {"subject", send.subject},
            {"text", escaped_for_slack(alert.message)},
            {"message", alert.message},
            // Discord requires `content`, of at most 2000 characters, and would obey "@everyone".
            {"content", alert.message.substr(0, 2000)},
            {"allowed_mentions", {{"parse", json::array()}}},
            {"at", show_time(alert.at)},
            {"cluster", cluster},
            {"node", alert.node},
            {"sees", alert.sees},
            {"members", alert.members}};
}

// Alertmanager resolves an alert at its `endsAt`. Setting that makes its `resolve_timeout`
// irrelevant.
std::int64_t alertmanager_lifetime_ms(const placement::SendAlert& send) {
    constexpr std::int64_t kMinuteMs = 60'000;
    const AlertKind kind = send.alert.kind;
    if (placement::series_of(kind) != kind) return 0;      // a recovery
    if (placement::is_outage(kind)) return 5 * kMinuteMs;  // It is renewed every minute.
    if (kind == AlertKind::Heartbeat) return 3 * std::int64_t{send.webhook.heartbeat_ms};
    return 15 * kMinuteMs;  // This is longer than the default `group_interval`.
}

// The ID has the form KIND/NOTE/NUMBER.
bool is_in_node_note(const placement::SendAlert& send) {
    const auto rest = send.id.substr(send.id.find('/') + 1);
    return placement::node_of_note(rest.substr(0, rest.rfind('/'))).has_value();
}

// Turns "release.rolled-back" into "ShoalReleaseRolledBack".
std::string alertmanager_name(AlertKind kind) {
    std::string out = "Shoal";
    bool begins_word = true;
    for (const char letter : to_string(kind)) {
        const bool is_separator = letter == '.' || letter == '-';
        if (!is_separator) out += begins_word ? static_cast<char>(letter - 'a' + 'A') : letter;
        begins_word = is_separator;
    }
    return out;
}

// A recovery has the labels of its outage, so it resolves that alert.
json alertmanager_body(const placement::SendAlert& send, const std::string& cluster, WallTime now) {
    const AlertKind kind = placement::series_of(send.alert.kind);
    const bool is_down =
        kind == AlertKind::JobDown || kind == AlertKind::NodeDown || kind == AlertKind::AddressDown;
    json labels{{"alertname", alertmanager_name(kind)},
                {"cluster", cluster},
                {"severity", is_down ? "critical" : "warning"}};
    if (kind == AlertKind::NodeDown || is_in_node_note(send)) {
        labels["node"] = send.subject;
    } else if (kind == AlertKind::AddressDown || kind == AlertKind::AddressConflict) {
        labels["address"] = send.subject;
    } else if (kind == AlertKind::Heartbeat || kind == AlertKind::Test) {
        labels["severity"] = "none";
    } else {
        const std::string project{job::project_of(send.subject)};
        if (!project.empty()) labels["project"] = project;
        labels["service"] = std::string{job::service_of(send.subject)};
    }
    json out = json::array();
    out.push_back({{"labels", labels},
                   {"annotations", {{"summary", send.alert.message}, {"id", send.id}}},
                   {"startsAt", show_time(std::min(send.alert.at, now))},
                   {"endsAt", show_time(WallTime{now.ms + alertmanager_lifetime_ms(send)})}});
    return out;
}

}  // namespace

AlertRequest alert_request(const placement::SendAlert& send, const std::string& cluster,
                           WallTime now) {
    const bool is_plain = send.webhook.format == placement::WebhookFormat::Json;
    const json body =
        is_plain ? plain_alert_body(send, cluster) : alertmanager_body(send, cluster, now);
    AlertRequest out{.body = body.dump(-1, ' ', false, json::error_handler_t::replace)};
    out.headers.emplace_back("Content-Type: application/json");
    if (!is_plain) return out;
    // Without these, ntfy shows a body that is posted to a topic as raw JSON.
    out.headers.emplace_back("X-Template: yes");
    out.headers.emplace_back("X-Message: {{.message}}");
    out.headers.push_back("X-Title: shoal: " + std::string{to_string(send.alert.kind)});
    return out;
}

}  // namespace shoal::host
