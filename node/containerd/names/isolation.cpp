#include "node/containerd/names/isolation.h"

#include <vector>

namespace shoal::host::ctrd {
namespace {

network::HostPortSet host_port_set(const std::vector<FallbackPort>& ports,
                                   const IsolationTable& table) {
    network::HostPortSet out;
    for (const auto& [node, port] : ports) {
        const auto known = table.nodes.find(node);
        if (known == table.nodes.end()) continue;
        if (const auto address = network::parse_ipv4(known->second)) {
            out.insert({port_of(port).first, {*address, port.number}});
        }
    }
    return out;
}

}  // namespace

void add_isolation(const ServiceTable& table, const NameContainer& name_of,
                   network::Surroundings& out) {
    const IsolationTable& isolation = table.isolation;
    out.fallback = host_port_set(isolation.ports, isolation);
    for (const auto& project : table.projects) {
        out.fallback_by_project[project.name] = host_port_set(project.fallback_ports, isolation);
    }
    for (const auto& port : isolation.unlisted) {
        out.unlisted.insert({port_of(port).first, {network::Ipv4{}, port.number}});
    }
    for (const auto& id : isolation.allowed) {
        out.allowed.push_back(name_of(id));
    }
    for (const auto address : isolation.allowed_addresses) {
        out.allowed_elsewhere.push_back({address});
    }
}

}  // namespace shoal::host::ctrd
