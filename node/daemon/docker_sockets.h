// The sockets that serve the Docker API: those of --face docker=PATH, and one for each replica that
// mounts one. The socket at which a request arrives decides what it may see.
#pragma once

#include "node/compat/docker/docker.h"
#include "node/compat/face.h"
#include "node/host/router/feature.h"
#include "node/platform/http/server.h"

#include <asio/io_context.hpp>

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

// It has only a name: DockerSockets opens its listeners.
extern const Face kDockerFace;

class DockerSockets final : public Feature {
public:
    DockerSockets(asio::io_context& loop, Node& node) : Feature({}), loop_(loop), node_(node) {}

    // Opens the sockets of --face. Call it before the loop runs. `ask` handles requests to shoal's
    // own API.
    [[nodiscard]] Result<void> open(Features& features, Ask ask);
    // Call it before the features are destroyed.
    void close();

    void begin(Member& member) override;
    void end() override;

private:
    struct ReplicaSocket {
        std::string path{};
        docker::Scope scope{};
        bool has_written = false;
        std::unique_ptr<http::HttpServer> server{};
    };

    Result<std::string> open_for(const placement::ContainerId& replica);
    void close_when_unused();
    void answer_replica(const placement::ContainerId& replica, const http::Request& request,
                        const Respond& respond);
    void answer(const docker::Scope& scope, const http::Request& request, const Respond& respond);

    asio::io_context& loop_;
    Node& node_;
    Features* features_ = nullptr;
    Ask ask_;
    std::unique_ptr<docker::Api> api_;  // null until the first request
    std::vector<std::unique_ptr<http::HttpServer>> faces_;
    std::map<placement::ContainerId, ReplicaSocket> replicas_;
    std::shared_ptr<bool> waiting_;  // not null while close_when_unused() waits for a change
};

}  // namespace shoal::host
