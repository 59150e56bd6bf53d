// A webhook is a URL that receives alerts. Users write it to the shared map under "notify/NAME".
// This file also has the inputs and the effect of placement that concern webhooks.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "placement/model/alert.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::string_view kWebhookPrefix = "notify/";
inline constexpr std::size_t kWebhooksMax = 16;
inline constexpr std::uint32_t kHeartbeatMinMs = 1000;

enum class WebhookFormat : std::uint8_t { Json = 0, Alertmanager = 1 };

[[nodiscard]] constexpr bool valid(WebhookFormat format) {
    return format <= WebhookFormat::Alertmanager;
}

struct Webhook {
    WebhookId id = 0;  // stays when the webhook is replaced; newer webhooks have higher IDs
    WallTime created{};
    Bytes encrypted_url{};  // only the host can read it
    bool allows_loopback = false;
    WebhookFormat format = WebhookFormat::Json;
    std::vector<AlertKind> kinds{};  // empty: the default of subscribes()
    std::string project{};           // empty: all jobs
    std::uint32_t heartbeat_ms = 0;  // 0: no heartbeat
    friend bool operator==(const Webhook&, const Webhook&) = default;

    // The default is all kinds but ImageOutdated, and none about nodes if there is a project.
    // Alertmanager needs the recovery of every outage that it receives.
    [[nodiscard]] bool subscribes(AlertKind kind) const {
        if (kind == AlertKind::Test) return false;
        if (kind == AlertKind::Heartbeat) return heartbeat_ms != 0;
        if (kinds.empty() && kind == AlertKind::ImageOutdated) return false;
        if (kinds.empty()) return project.empty() || !is_about_node(kind);
        const AlertKind listed = format == WebhookFormat::Alertmanager ? series_of(kind) : kind;
        return std::find(kinds.begin(), kinds.end(), listed) != kinds.end();
    }
};

auto fields(Is<Webhook> auto& v) {
    return std::tie(v.id, v.created, v.encrypted_url, v.allows_loopback, v.format, v.kinds,
                    v.project, v.heartbeat_ms);
}

[[nodiscard]] Bytes encode_webhook(const Webhook& webhook);
[[nodiscard]] Result<Webhook> decode_webhook(ByteView bytes);

// An input: the current version of a webhook, or its removal.
struct WebhookChanged {
    std::string name{};
    std::optional<Webhook> webhook{};
};

auto fields(Is<WebhookChanged> auto& v) {
    return std::tie(v.name, v.webhook);
}

// An input: whether an operator has drained the node. An absent node cannot put that in its facts.
struct DrainChanged {
    NodeId node{};
    bool drained = false;
};

auto fields(Is<DrainChanged> auto& v) {
    return std::tie(v.node, v.drained);
}

// An input: this node has found that the tags of these jobs have newer images.
struct OutdatedImages {
    std::map<std::string, std::string> messages{};  // by job; each names the new digests
};

auto fields(Is<OutdatedImages> auto& v) {
    return std::tie(v.messages);
}

// An effect: post the alert to the webhook once, and answer with AlertSent.
struct SendAlert {
    std::uint64_t request = 0;  // 0: a test, which placement has not asked for
    std::string name{};         // of the webhook
    Webhook webhook{};
    std::string id{};
    std::string subject{};  // the name of the job, the node or the webhook
    Alert alert{};
    friend bool operator==(const SendAlert&, const SendAlert&) = default;
};

auto fields(Is<SendAlert> auto& v) {
    return std::tie(v.request, v.name, v.webhook, v.id, v.subject, v.alert);
}

// An input: the result of a SendAlert.
struct AlertSent {
    std::uint64_t request = 0;
    std::string name{};
    std::string error{};  // empty: the status was 2xx. It contains no part of the URL
};

auto fields(Is<AlertSent> auto& v) {
    return std::tie(v.request, v.name, v.error);
}

}  // namespace shoal::placement
