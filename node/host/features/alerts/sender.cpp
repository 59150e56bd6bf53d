#include "node/host/features/alerts/sender.h"

#include "node/host/features/alerts/alert_request.h"
#include "node/host/features/alerts/webhook_url.h"

#include <asio/post.hpp>

#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kWebhookTimeout{5};

// The body of the response is left out, because it may repeat the URL.
std::string webhook_error_of(const registry::ProbeResult& result) {
    if (!result.error.empty()) return result.error;
    if (result.status / 100 == 2) return {};
    return "HTTP " + std::to_string(result.status) +
           (result.status / 100 == 3 ? " (redirects are not followed)" : "");
}

}  // namespace

void AlertSender::post(const placement::SendAlert& send, Callback done) {
    ++in_progress_;
    auto report = [&loop = loop_, weak = weak_from_this(), request = send.request, name = send.name,
                   done = std::move(done)](const registry::ProbeResult& result) {
        asio::post(loop, [weak, done,
                          sent = placement::AlertSent{request, name, webhook_error_of(result)}] {
            if (const auto self = weak.lock()) self->finish(sent, done);
        });
    };
    auto url = decrypt_webhook_url(node_.cluster_key(), send.webhook.encrypted_url);
    if (!url) return report({.error = url.error().detail});
    auto content =
        alert_request(send, to_short(node_.member()->birth().cluster), node_.clock().wall());
    auto guard = [allows_loopback = send.webhook.allows_loopback](const std::string& ip) {
        return webhook_address_error(ip, allows_loopback);
    };
    if (!prober_) prober_.emplace();
    prober_->start({.url = std::move(*url),
                    .headers = std::move(content.headers),
                    .timeout = kWebhookTimeout,
                    .follow_redirects = false,
                    .guard = std::move(guard),
                    .body = std::move(content.body),
                    .secret_url = true},
                   std::move(report));
}

void AlertSender::finish(const placement::AlertSent& result, const Callback& done) {
    if (--in_progress_ == 0) prober_.reset();
    node_.member()->report_alert(result);
    if (done) done(result.error);
}

}  // namespace shoal::host
