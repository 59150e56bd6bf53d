#include "node/compat/nacos/nacos_server.h"

#include "node/platform/http/socket_pipe.h"
#include "node/platform/sys/address.h"
#include "node/platform/sys/lowered_limit.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace shoal::host::nacos {
namespace {

constexpr std::uint16_t kGrpcPortOffset = 1'000;
constexpr std::size_t kConnectionsMax = 2'000;
constexpr std::size_t kRefusedConnectionsMax = 64;  // Further ones are closed without a message.
// All changes between two ticks become one push.
constexpr unsigned kTicksPerSecond = 10;
constexpr std::chrono::milliseconds kTickInterval{1'000 / kTicksPerSecond};

}  // namespace

GrpcServer::GrpcServer(asio::io_context& loop, Node& node, Directory& directory)
    : Feature(std::span<const Route>{}),
      loop_(loop),
      directory_(directory),
      clients_{node},
      alarm_(loop) {}

void GrpcServer::listen(const Endpoint& http_address, const Admit& admit) {
    const Endpoint at{http_address.ip,
                      static_cast<std::uint16_t>(http_address.port + kGrpcPortOffset)};
    auto listener = at.port > kGrpcPortOffset ? http::listen_tcp_socket(loop_, at)
                                              : fail(Errc::Malformed, "there is no such port");
    if (!listener) {
        const auto text = fmt::format(
            "the nacos API at {} cannot serve clients of Nacos 2 and 3, which add 1000 to its "
            "port: {}",
            to_string(http_address), listener.error().detail);
        spdlog::warn("{}", text);
        closed_ports_.push_back({"nacos-port", text});
        return;
    }
    const auto accepted = [this, admit](asio::ip::tcp::socket socket) {
        asio::error_code gone;
        socket.set_option(asio::ip::tcp::no_delay(true), gone);
        const auto from = socket.remote_endpoint(gone);
        if (gone) return;
        serve(std::make_shared<http::SocketPipe>(loop_, std::move(socket)),
              {to_endpoint(from), admit});
    };
    using Acceptor = http::Acceptor<http::TcpListener>;
    acceptors_.push_back(std::make_shared<Acceptor>(loop_, std::move(*listener),
                                                    http::HttpLimits{}.accept_backoff,
                                                    Acceptor::Events{accepted, [] {}}));
    acceptors_.back()->accept();
    spdlog::info("the nacos API serves gRPC at {}", to_string(at));
}

void GrpcServer::serve(std::shared_ptr<Pipe> pipe, Connection::Origin origin) {
    const auto limit = lowered_in_tests(kConnectionsMax);
    if (connections_.size() >= limit + kRefusedConnectionsMax) return;
    if (connections_.size() >= limit) {
        origin.refusal = fmt::format(
            "this node has reached its limit of {} Nacos connections; use another node", limit);
    }
    if (connections_.empty()) alarm_.set_in(kTickInterval, [this] { tick(); });
    const auto added = connections_.emplace(connections_.end(), loop_, clients_, std::move(origin));
    added->start(std::move(pipe), [this, added] { connections_.erase(added); });
}

// These are not among limits(), because other nodes cannot measure them.
api::Warnings GrpcServer::warnings(const Member& /*member*/) const {
    auto out = closed_ports_;
    const auto add = [&out](std::size_t used, std::size_t limit, const char* unit) {
        if (used * 4 < limit * 3) return;
        out.push_back(
            {"nacos-full",
             fmt::format(
                 "this node has many Nacos clients: {} of {} {}; connect some to another node",
                 std::min(used, limit), limit, unit)});
    };
    add(connections_.size(), lowered_in_tests(kConnectionsMax), "connections");
    add(clients_.watches, lowered_in_tests(Watches::kPerNodeMax), "subscriptions and listeners");
    return out;
}

void GrpcServer::tick() {
    const bool is_second = ++ticks_ % kTicksPerSecond == 0;
    if (is_second || connections_.empty()) clients_.subjects.forget_unwatched();
    if (connections_.empty()) return;
    alarm_.set_in(kTickInterval, [this] { tick(); });
    const bool may_push = is_ready(clients_.node);
    if (may_push) {
        clients_.subjects.refresh_services(directory_);
        clients_.subjects.refresh_configurations();
    }
    for (auto& connection : connections_) {
        if (may_push) connection.send_pushes();
        if (is_second) connection.count_second();
    }
}

}  // namespace shoal::host::nacos
