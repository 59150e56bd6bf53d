#include "node/host/features/alerts/webhook_routes.h"

#include "node/base/alert_names.h"
#include "node/base/ascii.h"
#include "node/host/features/alerts/feature.h"
#include "node/host/features/alerts/webhook_url.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/controllers/alert_conditions.h"
#include "placement/controllers/outbox.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using placement::AlertKind;
using placement::Webhook;
using placement::WebhookFormat;

std::string webhook_key(const std::string& name) {
    return std::string{placement::kWebhookPrefix} + name;
}

bool is_one_part_name(const std::string& name) {
    return job::is_name(name) && name.find('/') == std::string::npos;
}

http::Response no_such_webhook(const std::string& name) {
    return not_found("there is no webhook '" + name + "'", "shoal notify ls");
}

api::Webhook describe_webhook(const placement::View& view, const std::string& name,
                              const Webhook& webhook) {
    api::Webhook out{.name = name,
                     .format = webhook.format == WebhookFormat::Json ? "json" : "alertmanager",
                     .project = webhook.project,
                     .heartbeat_ms = webhook.heartbeat_ms,
                     .created = show_time(webhook.created)};
    for (std::uint8_t number = 0; valid(static_cast<AlertKind>(number)); ++number) {
        const auto kind = static_cast<AlertKind>(number);
        if (webhook.subscribes(kind)) out.on.emplace_back(to_string(kind));
    }
    if (const auto* failure = placement::webhook_failure(view, name)) {
        out.failure = api::WebhookFailure{failure->error, failure->node, show_time(failure->since)};
    }
    return out;
}

// The format and the heartbeat must have been read.
Result<void> read_alert_kinds(const std::vector<std::string>& names, Webhook& webhook) {
    const auto is_listed = [&](AlertKind kind) {
        return std::find(webhook.kinds.begin(), webhook.kinds.end(), kind) != webhook.kinds.end();
    };
    for (const auto& text : names) {
        const auto kind = placement::parse_alert_kind(text);
        if (!kind) {
            return fail(
                Errc::Malformed,
                fmt::format(
                    "on: '{}' is not a kind of alert; expected {}, image.outdated or heartbeat",
                    text.substr(0, 64), shoal::join(default_alert_kinds(), ", ")));
        }
        if (!is_listed(*kind)) webhook.kinds.push_back(*kind);
    }
    for (const AlertKind kind : webhook.kinds) {
        if (webhook.subscribes(kind)) continue;
        if (kind == AlertKind::Heartbeat) {
            return fail(Errc::Malformed, "on: heartbeat needs an interval, such as --heartbeat 1m");
        }
        return fail(Errc::Malformed,
                    fmt::format("on: in Alertmanager, {} only resolves {}; add that kind",
                                to_string(kind), to_string(series_of(kind))));
    }
    return {};
}

// Reads all that the caller sets.
Result<Webhook> webhook_of_call(const CallOf<api::kPutWebhook>& call) {
    if (!is_one_part_name(call.name)) {
        return fail(Errc::Malformed,
                    "name: expected 1 to 128 lower-case letters, digits, '-' and '_', such as ops");
    }
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    Webhook webhook{.allows_loopback = call.caller.is_trusted(),
                    .project = body->project,
                    .heartbeat_ms = static_cast<std::uint32_t>(body->heartbeat_ms.value_or(0))};
    if (body->format == "alertmanager") {
        webhook.format = WebhookFormat::Alertmanager;
    } else if (!body->format.empty() && body->format != "json") {
        return fail(Errc::Malformed, "format: expected json or alertmanager");
    }
    if (!webhook.project.empty() && !is_one_part_name(webhook.project)) {
        return fail(Errc::Malformed, "project: expected the name of a project, such as shop");
    }
    if (webhook.heartbeat_ms != 0 && webhook.heartbeat_ms < placement::kHeartbeatMinMs) {
        return fail(Errc::Malformed, "heartbeat_ms: expected at least 1s");
    }
    if (const auto good = read_alert_kinds(body->on, webhook); !good) return fail(good.error());
    if (const auto good = validate_webhook_url(body->url, webhook.allows_loopback); !good) {
        return fail(good.error());
    }
    webhook.encrypted_url = encrypt_webhook_url(call.node.cluster_key(), body->url);
    return webhook;
}

OperationResult<void> check_new_webhook(const Call& call) {
    const auto& cluster = call.member().cluster();
    if (cluster.view().webhooks.size() < placement::kWebhooksMax) return {};
    return reject(Errc::Conflict,
                  fmt::format("a cluster has at most {} webhooks", placement::kWebhooksMax),
                  "remove one with shoal notify rm NAME");
}

template <class Declared>
void write_webhook(const TypedCall<Declared>& call, const std::optional<Blob>& body,
                   const WriteOptions& options) {
    call.member().write(
        {.key = webhook_key(call.name),
         .body = body,
         .submission = options.submission,
         .wall = call.clock().wall(),
         .acks = options.acks,
         .only_if_absent = options.if_absent},
        completing(call.member().cluster(), options.submission, "webhook '" + call.name + "'",
                   call.reply.after_write({.name = call.name})));
}

}  // namespace

void list_webhooks(const CallOf<api::kListWebhooks>& call) {
    const auto& view = call.member().cluster().view();
    std::vector<api::Webhook> out;
    out.reserve(view.webhooks.size());
    for (const auto& [name, webhook] : view.webhooks) {
        out.push_back(describe_webhook(view, name, webhook));
    }
    call.reply(std::move(out));
}

void put_webhook(const CallOf<api::kPutWebhook>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    auto webhook = webhook_of_call(call);
    if (!webhook) return call.respond(error(webhook.error()));
    const auto& webhooks = call.member().cluster().view().webhooks;
    if (const auto known = webhooks.find(call.name); known != webhooks.end()) {
        webhook->id = known->second.id;  // It is not told again what it has received.
        webhook->created = known->second.created;
    } else {
        if (const auto good = check_new_webhook(call); !good) {
            return call.respond(error(good.error()));
        }
        webhook->created = call.clock().wall();
        webhook->id =
            (static_cast<std::uint64_t>(webhook->created.ms) << 16U) | (random_u64() & 0xFFFFU);
    }
    write_webhook(call, Blob{placement::encode_webhook(*webhook)}, *options);
}

void delete_webhook(const CallOf<api::kRemoveWebhook>& call) {
    auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    options->if_absent = false;
    const auto& cluster = call.member().cluster();
    const auto* known = cluster.store().find(webhook_key(call.name));
    const bool is_stored = known != nullptr && !known->tombstone;
    if (!is_stored && !was_written(cluster, webhook_key(call.name), options->submission)) {
        return call.respond(no_such_webhook(call.name));
    }
    write_webhook(call, std::nullopt, *options);
}

void test_webhook(const CallOf<api::kTestWebhook>& call) {
    constexpr std::size_t kRequestsMax = 64;
    const auto& view = call.member().cluster().view();
    const auto webhook = view.webhooks.find(call.name);
    if (webhook == view.webhooks.end()) return call.respond(no_such_webhook(call.name));
    AlertSender& sender = call.features.get<AlertsFeature>().sender();
    if (sender.in_progress() >= kRequestsMax) {
        return call.respond(error(Errc::Unavailable, "too many tests are in progress"));
    }
    auto alert = placement::new_alert(view, AlertKind::Test,
                                      "this is a test of the webhook '" + call.name + "'",
                                      call.clock().wall());
    alert.number = static_cast<std::uint64_t>(alert.at.ms);
    auto done = [reply = call.reply, name = call.name,
                 node = alert.node](const std::string& failure) {
        reply({.name = name, .node = node, .delivered = failure.empty(), .error = failure});
    };
    sender.post({.name = call.name,
                 .webhook = webhook->second,
                 .id = placement::alert_id(placement::webhook_note(call.name), alert),
                 .subject = call.name,
                 .alert = alert},
                std::move(done));
}

}  // namespace shoal::host
