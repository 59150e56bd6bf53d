// A face is a compatible API: a listener that speaks the protocol of another program, so that the
// clients of that program find services here unchanged. Without ",token" it admits everybody who
// can connect.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/result.h"
#include "node/host/core/access.h"
#include "node/host/features/services/feature.h"
#include "node/network/dns/server.h"
#include "node/platform/http/message.h"

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

namespace shoal::host {

// One request to a face of a node that is in a cluster.
struct FaceCall {
    const http::Request& request;  // lives as long as the function runs
    Node& node;
    Features& features;
    Caller caller;
    std::function<void(http::Response)> respond;

    [[nodiscard]] const ClusterView& cluster() const { return node.member()->cluster(); }

    [[nodiscard]] Directory& directory() const {
        return features.get<ServicesFeature>().directory();
    }

    [[nodiscard]] Leases& leases() const { return features.get<ServicesFeature>().leases(); }

    // A parameter of the query; empty if it is missing or has no value.
    [[nodiscard]] std::string word(const std::string& name) const {
        const auto found = request.query.find(name);
        return found == request.query.end() ? std::string{} : found->second;
    }

    [[nodiscard]] bool has(const std::string& name) const { return request.query.contains(name); }
};

// The name server of the node, which also answers its containers.
struct NameServer {
    dns::Server& server;
    std::string resolv{};  // the text of the host's resolv.conf
};

// The row of a face. Its folder defines it, and daemon/features.cpp lists it.
struct Face {
    using Variables = std::map<std::string, std::string>;

    std::string_view name{};
    std::uint16_t port = 0;  // the default
    bool can_write = false;  // whether it accepts ",write"
    // The environment variables that tell clients in containers the HOST:PORT of the face.
    Variables (*variables)(const std::string& address) = nullptr;
    // A face answers requests in HTTP, or else it makes the name server listen.
    void (*answer)(const FaceCall& call) = nullptr;
    Result<void> (*listen)(const Endpoint& at, const Node& node, const NameServer& names) = nullptr;
    // The routes that it adds to shoal's own API, whether or not the face is open.
    std::span<const Route> routes{};
    bool serves_values = false;  // whether it accepts ",kv=PREFIX"
    // Its writes run containers, so they require an access token even without ",token".
    bool writes_need_token = false;
};

}  // namespace shoal::host
