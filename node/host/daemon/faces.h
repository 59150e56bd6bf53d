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

class Leases;

// One request at a face, of a node in a cluster.
struct FaceCall {
    const http::Request& request;  // lives as long as the function runs
    Node& node;
    Directory& directory;
    Leases& leases;
    bool writes = false;
    std::function<void(http::Response)> respond;

    [[nodiscard]] const agent::Agent& agent() const { return node.member()->agent(); }

    // A word of the query; empty: it has no value, or is not there.
    [[nodiscard]] std::string word(const std::string& name) const;

    [[nodiscard]] bool has(const std::string& name) const { return request.query.contains(name); }
};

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
