#include "node/host/features/alerts/feature.h"

#include "node/host/features/alerts/webhook_routes.h"
#include "placement/controllers/outbox.h"

#include <fmt/format.h>

#include <array>

namespace shoal::host {
namespace {

constexpr std::array kWebhookRoutes{
    route<api::kListWebhooks, list_webhooks>(),
    route<api::kTestWebhook, test_webhook>(),
    route<api::kPutWebhook, put_webhook>(),
    route<api::kRemoveWebhook, delete_webhook>(),
};

}  // namespace

AlertsFeature::AlertsFeature(asio::io_context& loop, Node& node)
    : Feature(kWebhookRoutes), loop_(loop), node_(node) {}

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
