#include "node/containerd/names/isolation.h"

#include <map>
#include <optional>
#include <vector>

namespace shoal::host::ctrd {
namespace {

std::optional<network::Answerer> host_port(const FallbackPort& one, const IsolationTable& table) {
    const auto known = table.nodes.find(one.node);
    const auto address = network::parse_ipv4(known == table.nodes.end() ? "" : known->second);
    if (!address) return std::nullopt;
    return network::Answerer{port_of(one.port).first, {*address, one.port.number}};
}

network::HostPortSet host_port_set(const std::vector<FallbackPort>& ports,
                                   const IsolationTable& table) {
    network::HostPortSet out;
    for (const FallbackPort& one : ports) {
        if (const auto port = host_port(one, table)) out.insert(*port);
    }
    return out;
}

// A node can name only addresses of the subnet that it owns.
void add_containers_behind(const ServiceTable& table, network::Surroundings& out) {
    std::map<NodeId, const agent::SubnetClaim*> subnets;
    for (const NetworkPeer& peer : table.peers) {
        subnets[peer.node] = &peer.claim;
    }
    for (const FallbackPort& one : table.isolation.ports) {
        const auto subnet = subnets.find(one.node);
        const auto port = host_port(one, table.isolation);
        if (!port || subnet == subnets.end() || !subnet->second->contains(one.container)) continue;
        out.behind_fallback[*port] = {{one.container}, one.container_port};
    }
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
    add_containers_behind(table, out);
    for (const auto& member : isolation.tunnel_only) {
        if (const auto address = network::parse_ipv4(member)) out.tunnel_only.insert(*address);
    }
    for (const auto& id : isolation.metadata_readers) {
        out.metadata_readers.push_back(name_of(id));
    }
    for (const auto address : isolation.allowed_addresses) {
        out.allowed_elsewhere.push_back({address});
    }
}

}  // namespace shoal::host::ctrd
