#include "placement/model/alert.h"

#include "node/base/alert_names.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::string_view kNodeNotePrefix = "node:";
constexpr std::string_view kWebhookNotePrefix = "notify:";
constexpr std::string_view kAddressNotePrefix = "address:";

// Keeps the highest IDs, which are those of the newest webhooks.
std::vector<WebhookId> join_webhook_ids(std::vector<WebhookId> all,
                                        const std::vector<WebhookId>& more) {
    constexpr std::size_t kIdsKept = 32;
    all.insert(all.end(), more.begin(), more.end());
    std::sort(all.begin(), all.end(), std::greater<>{});
    all.erase(std::unique(all.begin(), all.end()), all.end());
    if (all.size() > kIdsKept) all.resize(kIdsKept);
    return all;
}

// Both sides of a network partition may have raised the alert. The larger side describes it.
Alert join_same_alert(const Alert& a, const Alert& b) {
    const auto weight = [](const Alert& alert) {
        return std::make_tuple(!alert.is_from_minority(), alert.sees, alert.members, alert.kind,
                               alert.node, alert.message);
    };
    Alert out = weight(a) < weight(b) ? b : a;
    out.generation = std::min(a.generation, b.generation);
    out.at = std::min(a.at, b.at);
    out.webhooks = join_webhook_ids(a.webhooks, b.webhooks);
    out.told = join_webhook_ids(a.told, b.told);
    return out;
}

}  // namespace

std::string_view to_string(AlertKind kind) {
    return kAlertKindNames.at(static_cast<std::size_t>(kind));
}

std::optional<AlertKind> parse_alert_kind(std::string_view text) {
    for (std::size_t index = 0; index < kAlertKindNames.size(); ++index) {
        const auto kind = static_cast<AlertKind>(index);
        if (kAlertKindNames.at(index) == text && kind != AlertKind::Test) return kind;
    }
    return std::nullopt;
}

std::vector<Alert> join_alerts(const std::vector<Alert>& a, const std::vector<Alert>& b) {
    std::map<AlertKind, std::map<std::uint64_t, Alert>> series;
    for (const auto* list : {&a, &b}) {
        for (Alert alert : *list) {
            alert.message.resize(std::min(alert.message.size(), kAlertMessageMax));
            auto& numbered = series[series_of(alert.kind)];
            Alert& known = numbered.try_emplace(alert.number, alert).first->second;
            known = join_same_alert(known, alert);
            if (numbered.size() > kAlertsKept) numbered.erase(numbered.begin());
        }
    }
    std::vector<Alert> out;
    for (auto& [kind, numbered] : series) {
        for (auto& [number, alert] : numbered) {
            out.push_back(std::move(alert));
        }
    }
    return out;
}

const Alert* newest_alert(const std::vector<Alert>& alerts, AlertKind series) {
    const auto found = std::find_if(alerts.rbegin(), alerts.rend(), [&](const Alert& alert) {
        return series_of(alert.kind) == series;
    });
    return found == alerts.rend() ? nullptr : &*found;
}

std::string node_note(const NodeId& node) {
    return std::string{kNodeNotePrefix} + to_hex(node);
}

std::string webhook_note(const std::string& webhook) {
    return std::string{kWebhookNotePrefix} + webhook;
}

std::string address_note(const std::string& address) {
    return std::string{kAddressNotePrefix} + address;
}

std::optional<std::string> address_of_note(std::string_view note) {
    if (!note.starts_with(kAddressNotePrefix)) return std::nullopt;
    return std::string{note.substr(kAddressNotePrefix.size())};
}

std::optional<NodeId> node_of_note(std::string_view note) {
    if (!note.starts_with(kNodeNotePrefix)) return std::nullopt;
    return parse_id<NodeTag>(note.substr(kNodeNotePrefix.size()));
}

std::optional<std::string> webhook_of_note(std::string_view note) {
    if (!note.starts_with(kWebhookNotePrefix)) return std::nullopt;
    return std::string{note.substr(kWebhookNotePrefix.size())};
}

std::string alert_id(const std::string& note, const Alert& alert) {
    std::string out = std::string{to_string(alert.kind)} + "/" + note + "/";
    if (alert.generation != 0) out += std::to_string(alert.generation) + ".";
    return out + std::to_string(alert.number);
}

}  // namespace shoal::placement
