// The reading part of the Docker Engine API, with Swarm's lists, for the whole cluster.
#pragma once

#include "node/host/core/node.h"
#include "node/host/router/call.h"
#include "node/job/docker_socket.h"

#include <asio/io_context.hpp>

#include <memory>
#include <string>
#include <vector>

namespace shoal::host::docker {

// What one socket shows.
struct Scope {
    job::DockerSocketOptions options{};
    std::vector<std::string> projects{};  // empty: all jobs
    std::string own_project{};  // Without `shows_all_logs`, it has only the logs of this one.
    friend bool operator==(const Scope&, const Scope&) = default;
};

// One object serves all sockets of a node, so that their clients share lists and polls.
class Api {
public:
    // `ask` handles requests to shoal's own API. The node and the features must outlive this
    // object.
    Api(asio::io_context& loop, Node& node, Features& features, Ask ask);
    ~Api();
    Api(const Api&) = delete;
    Api& operator=(const Api&) = delete;

    // Answers any request. A method other than GET and HEAD gets status 403.
    void answer(const Scope& scope, const http::Request& request, const Respond& respond);

private:
    struct State;
    std::shared_ptr<State> state_;
};

}  // namespace shoal::host::docker
