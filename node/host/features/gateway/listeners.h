// The sockets on which HAProxy's workers reach the agent: for their log, for passwords, and for
// shoal's own API.
#pragma once

#include "node/gateway/access_log.h"
#include "node/host/features/gateway/directory.h"
#include "node/host/features/gateway/log_pipe.h"
#include "node/host/features/gateway/snapshot.h"
#include "node/platform/http/server.h"

#include <asio/io_context.hpp>
#include <asio/local/datagram_protocol.hpp>

#include <functional>
#include <memory>

namespace shoal::host::gateway {

using MakeApiServer = std::function<std::unique_ptr<http::HttpServer>()>;

class Listeners : public std::enable_shared_from_this<Listeners> {
public:
    Listeners(asio::io_context& loop, Member& member, Directory directory,
              shoal::gateway::NodeSetup setup)
        : loop_(loop),
          member_(member),
          directory_(std::move(directory)),
          setup_(std::move(setup)),
          log_(member.clock().wall()),
          log_socket_(loop) {}

    // Opens what the snapshot needs. Passwords are checked against the latest snapshot, so HAProxy
    // never remembers an old password for a new list of users.
    [[nodiscard]] Result<void> serve(std::shared_ptr<const Snapshot> snapshot,
                                     const MakeApiServer& make_api_server);

    [[nodiscard]] const shoal::gateway::AccessLog& log() const { return log_; }

    [[nodiscard]] const shoal::gateway::NodeSetup& setup() const { return setup_; }

private:
    [[nodiscard]] Result<void> open();
    void read_log();
    void check_login(const http::Request& request, const http::Respond& respond);

    asio::io_context& loop_;
    Member& member_;
    Directory directory_;
    shoal::gateway::NodeSetup setup_;
    std::shared_ptr<const Snapshot> snapshot_;
    shoal::gateway::AccessLog log_;
    asio::local::datagram_protocol::socket log_socket_;  // for a master without the pipe
    std::shared_ptr<LogPipe> log_pipe_;
    std::unique_ptr<http::HttpServer> logins_;
    std::unique_ptr<http::HttpServer> api_;
    std::size_t logins_waiting_ = 0;
};

}  // namespace shoal::host::gateway
