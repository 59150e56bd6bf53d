// The gRPC ports of all Nacos listeners, and their connections. Without any, it does no work.
#pragma once

#include "node/compat/nacos/nacos_connection.h"
#include "node/host/router/feature.h"
#include "node/platform/http/acceptor.h"

#include <list>
#include <memory>
#include <vector>

namespace shoal::host::nacos {

class GrpcServer : public Feature {
public:
    // The node and the directory must exist while the loop runs.
    GrpcServer(asio::io_context& loop, Node& node, Directory& directory);

    // Listens 1000 above the HTTP port. A failure is only a warning, so that an agent still starts
    // after an upgrade from a release that did not need the port.
    void listen(const Endpoint& http_address, const Admit& admit);
    void serve(std::shared_ptr<Pipe> pipe, Connection::Origin origin);

    void end() override { connections_.clear(); }

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

private:
    void tick();

    asio::io_context& loop_;
    Directory& directory_;
    Clients clients_;
    std::list<Connection> connections_;
    std::vector<std::shared_ptr<http::Acceptor<http::TcpListener>>> acceptors_;
    api::Warnings closed_ports_;
    Alarm alarm_;
    unsigned ticks_ = 0;
};

}  // namespace shoal::host::nacos
