#include "node/host/features/alerts/feature.h"

#include "node/host/features/alerts/webhook_routes.h"
#include "placement/controllers/outbox.h"

#include <fmt/format.h>

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kWebhookShapes = std::to_array<Shape>({
    {"WebhookFailure", "error:text node:text since:text"},
    {"Webhook", "name:text format:text on:[text] project:text heartbeat_ms:number created:text failure?:WebhookFailure"},
});

constexpr auto kWebhookRoutes = std::to_array<Route>({
    {"GET", "/v1/notify", Who::Member, "", "", "[Webhook]", "lists the webhooks, without their URLs", list_webhooks},
    {"POST", "/v1/notify/{name}/test", Who::Member, "", "{}", "name:text node:text delivered:flag error:text", "sends a test alert from this node to a webhook", test_webhook},
    {"PUT", "/v1/notify/{name}", Who::Member, kOfNewWrite, "url:text format?:text on?:[text] project?:text heartbeat_ms?:number|text", "Written name:text", "adds or replaces a webhook", put_webhook},
    {"DELETE", "/v1/notify/{name}", Who::Member, kOfWrite, "", "Written name:text", "removes a webhook", delete_webhook},
});

// clang-format on

}  // namespace

AlertsFeature::AlertsFeature(asio::io_context& loop, Node& node)
    : Feature(kWebhookRoutes, kWebhookShapes), loop_(loop), node_(node) {}

void AlertsFeature::begin(Member& member) {
    sender_ = std::make_shared<AlertSender>(loop_, node_);
    member.on_alert([weak = std::weak_ptr{sender_}](const placement::SendAlert& send) {
        if (const auto alive = weak.lock()) alive->post(send);
    });
}

api::Warnings AlertsFeature::warnings(const Member& member) const {
    api::Warnings out;
    const auto& view = member.cluster().view();
    for (const auto& [name, webhook] : view.webhooks) {
        const auto* failure = placement::webhook_failure(view, name);
        if (failure == nullptr) continue;
        out.push_back({"webhook", fmt::format("webhook '{0}' has been failing since {1}: {2} (sent "
                                              "from {3}); shoal notify test {0}",
                                              name, show_time(failure->since), failure->error,
                                              failure->node)});
    }
    return out;
}

}  // namespace shoal::host
