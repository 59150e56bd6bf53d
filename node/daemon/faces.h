// Reads the --face flags, and opens the listeners that they name.
#pragma once

#include "node/compat/dns/names.h"
#include "node/compat/face.h"
#include "node/host/core/node.h"
#include "node/platform/http/server.h"

#include <asio/io_context.hpp>

#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

// "prometheus, consul, eureka or dns"
[[nodiscard]] std::string face_names();

// Adds a face such as "consul=10.0.0.1:8500,write", and its variables for containers. Malformed:
// the detail says what would be valid.
[[nodiscard]] Result<void> add_face(AgentOptions& options, const std::string& text);

class Faces {
public:
    // The node, the features and the name server must outlive this object or its close().
    Result<void> open(asio::io_context& loop, Node& node, Features& features,
                      const NameServer& names);
    void close();

private:
    Result<void> serve(asio::io_context& loop, Node& node, Features& features,
                       const FaceOptions& options);

    std::vector<std::unique_ptr<http::HttpServer>> servers_;
    std::unique_ptr<Names> names_;
};

}  // namespace shoal::host
