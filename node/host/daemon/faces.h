// The faces of this node that its settings name.
#pragma once

#include "node/host/core/node.h"
#include "node/host/dns/server.h"
#include "node/host/faces/dns/names.h"
#include "node/host/faces/face.h"
#include "node/host/features/services/known_services.h"
#include "node/host/http/server.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <vector>

namespace shoal::host {

class Faces {
public:
    struct World {
        Node& node;
        Directory& directory;
        Leases& leases;
        dns::Server& names;
        std::string resolv{};  // the host's /etc/resolv.conf
    };

    // What the world refers to must outlive it or its close().
    Result<void> open(asio::io_context& loop, const World& world);
    void close();

private:
    std::vector<std::unique_ptr<http::HttpServer>> servers_;
    std::unique_ptr<Names> names_;
};

}  // namespace shoal::host
