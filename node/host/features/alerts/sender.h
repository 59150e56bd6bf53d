// Posts alerts to webhooks, off the loop. Its thread exists only while a request is in progress.
#pragma once

#include "node/host/core/node.h"
#include "node/images/registry/prober.h"
#include "placement/model/webhook.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace shoal::host {

// It is owned through a shared_ptr, and destroyed when the node leaves its cluster.
class AlertSender : public std::enable_shared_from_this<AlertSender> {
public:
    using Callback = std::function<void(const std::string& error)>;

    AlertSender(asio::io_context& loop, Node& node) : loop_(loop), node_(node) {}

    // Reports the result to the agent, and then to `done` if that is set. Neither happens within
    // this call, or after the sender's destruction.
    void post(const placement::SendAlert& send, Callback done = {});

    [[nodiscard]] std::size_t in_progress() const { return in_progress_; }

private:
    void finish(const placement::AlertSent& result, const Callback& done);

    asio::io_context& loop_;
    Node& node_;
    std::size_t in_progress_ = 0;
    std::optional<registry::Prober> prober_;
};

}  // namespace shoal::host
