#include "node/host/containerd/names/isolation.h"

#include <set>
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
    for (const auto& id : isolation.legacy) {
        out.legacy.push_back(name_of(id));
    }
    for (const auto& id : isolation.allowed) {
        out.allowed.push_back(name_of(id));
    }
    for (const auto address : isolation.allowed_addresses) {
        out.allowed_elsewhere.push_back({address});
    }
}

void find_legacy_use(const network::Network& network, const IsolationTable& table,
                     const NameContainer& name_of, std::map<std::string, LegacyUse>& known) {
    std::set<std::string> jobs;
    for (const auto& id : table.legacy) {
        jobs.insert(id.slot.job);
    }
    std::erase_if(known, [&](const auto& one) { return !jobs.contains(one.first); });
    if (known.size() == jobs.size()) return;
    const auto used = network.legacy_use();
    for (const auto& id : table.legacy) {
        const auto attachment = network.find(name_of(id));
        const auto found = attachment ? used.find(attachment->address) : used.end();
        if (found == used.end()) continue;
        const auto& [protocol, at] = found->second;
        const bool is_udp = protocol == network::Protocol::Udp;
        known[id.slot.job] = {at.address.is_any() ? "" : to_string(at.address),
                              {at.port, is_udp ? job::Protocol::Udp : job::Protocol::Tcp}};
    }
}

}  // namespace shoal::host::ctrd
