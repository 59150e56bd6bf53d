#include "node/host/router/as_of.h"

#include "node/host/core/node_names.h"
#include "node/platform/sys/clock.h"

#include <algorithm>
#include <string>
#include <vector>

namespace shoal::host {
namespace {

constexpr std::size_t kSilentNamedMost = 8;  // proxies refuse heads of more than a few KiB

std::vector<NodeId> silent_members(const Node& node) {
    std::vector<NodeId> out;
    if (node.member() == nullptr) return out;
    for (const auto& [id, peer] : node.member()->cluster().view().peers) {
        if (peer.standing != Standing::Left && peer.standing != Standing::Alive) out.push_back(id);
    }
    return out;
}

}  // namespace

nlohmann::json dated(const Node& node, nlohmann::json object) {
    object["as_of"] = show_time(node.clock().wall());
    auto& names = object["silent"] = nlohmann::json::array();
    for (const NodeId& id : silent_members(node)) {
        names.push_back(display_name(node.member()->cluster(), id));
    }
    return object;
}

http::Response stamped(const Node& node, http::Response response) {
    const auto silent = silent_members(node);
    response.headers["Shoal-As-Of"] = show_time(node.clock().wall());
    response.headers["Shoal-Silent-Count"] = std::to_string(silent.size());
    for (std::size_t i = 0; i < std::min(silent.size(), kSilentNamedMost); ++i) {
        response.headers["Shoal-Silent"]
            .append(i == 0 ? "" : ", ")
            .append(display_name(node.member()->cluster(), silent[i]));
    }
    return response;
}

}  // namespace shoal::host
