// The networks are those that the visible services and containers are in.
#include "node/compat/docker/routes.h"

#include <utility>

namespace shoal::host::docker {
namespace {

using nlohmann::json;
using Networks = std::map<std::string, std::string>;  // name -> ID

Networks visible_networks(const Query& query) {
    Networks out;
    for (const auto* service : query.snapshot->services(query.scope)) {
        out.insert(service->networks.begin(), service->networks.end());
    }
    for (const auto* container : query.snapshot->containers(query.scope)) {
        out.insert(container->workload->networks.begin(), container->workload->networks.end());
    }
    return out;
}

Labels network_labels(const std::string& name) {
    constexpr std::string_view kSuffix = "_default";
    if (!name.ends_with(kSuffix)) return {};
    const auto project = name.substr(0, name.size() - kSuffix.size());
    return {{"com.docker.compose.project", project},
            {"com.docker.compose.network", "default"},
            {"com.docker.stack.namespace", project}};
}

json network_json(const std::string& name, const std::string& id) {
    return {{"Name", name},
            {"Id", id},
            {"Scope", "swarm"},
            {"Driver", "overlay"},
            {"IPAM", {{"Driver", "default"}, {"Config", json::array()}}},
            {"Containers", json::object()},
            {"Options", json::object()},
            {"Labels", network_labels(name)}};
}

}  // namespace

void list_networks(const Query& query) {
    const auto& filters = query.filters;
    json out = json::array();
    for (const auto& [name, id] : visible_networks(query)) {
        if (filters.accept_part("name", name) && filters.accept_prefix("id", id) &&
            filters.accept("scope", "swarm") && filters.accept("driver", "overlay") &&
            filters.accept("type", "custom") && filters.accept_labels(network_labels(name))) {
            out.push_back(network_json(name, id));
        }
    }
    query.reply(out);
}

void inspect_network(const Query& query) {
    const auto networks = visible_networks(query);
    std::vector<const Networks::value_type*> all;
    for (const auto& one : networks) {
        all.push_back(&one);
    }
    const auto* found = query.find(
        "network", all, [&](const auto& one) { return one.first == query.name; },
        [](const auto& one) { return one.second; });
    if (found == nullptr) return;
    auto out = network_json(found->first, found->second);
    for (const auto* one : query.snapshot->containers(query.scope)) {
        if (one->address.empty() || !one->workload->networks.contains(found->first)) continue;
        out["Containers"][one->id] = {{"Name", one->names.front()},
                                      {"IPv4Address", one->address + "/32"}};
    }
    query.reply(out);
}

}  // namespace shoal::host::docker
