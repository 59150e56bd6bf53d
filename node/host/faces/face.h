// A face: a door of this node that speaks the words of another program, so that clients of that
// program find services here unchanged. It lets everybody in who can connect.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/result.h"
#include "node/host/core/node.h"
#include "node/host/features/services/known_services.h"
#include "node/host/http/message.h"

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

struct FaceWish {
    std::string name{};
    Endpoint at{};
    bool writes = false;  // clients may change what is in the registry
};

// "consul=10.0.0.1:8500,write". Malformed: says what would be valid.
[[nodiscard]] Result<FaceWish> parse_face(std::string_view text);

// What tells containers of this node where these faces are, as the clients inside look for it.
[[nodiscard]] std::map<std::string, std::string> face_environment(
    const std::vector<std::string>& faces);

class Leases;

// One request at a face, of a node in a cluster.
struct FaceCall {
    const http::Request& request;  // lives as long as the function runs
    Node& node;
    Directory& directory;
    Leases& leases;
    bool writes = false;
    std::function<void(http::Response)> respond;

    [[nodiscard]] const ClusterView& cluster() const { return node.member()->cluster(); }

    // A word of the query; empty: it has no value, or is not there.
    [[nodiscard]] std::string word(const std::string& name) const {
        const auto found = request.query.find(name);
        return found == request.query.end() ? std::string{} : found->second;
    }

    [[nodiscard]] bool has(const std::string& name) const { return request.query.contains(name); }
};

}  // namespace shoal::host
