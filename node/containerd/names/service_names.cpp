#include "node/containerd/names/service_names.h"

#include "node/base/ascii.h"
#include "node/job/spec.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace shoal::host::ctrd {
namespace {

network::FarPort far_port(const placement::ServedPort& port) {
    return {port_of(port.port).first, port.port.number, port.host_port};
}

std::optional<network::Replica> replica_of(const ServedReplica& from,
                                           const NameContainer& name_of) {
    network::Replica out{.canary_weight = from.canary_weight, .needs_tunnel = from.needs_tunnel};
    for (const auto& port : from.ports) {
        if (port.port.number != 0 && port.host_port != 0) out.ports.push_back(far_port(port));
    }
    if (from.here) {
        out.container = name_of(from.container);
        return out;
    }
    const auto address = network::parse_ipv4(from.address);
    if (!address && from.own_address == 0) return std::nullopt;
    if (!address) out.ports.clear();
    out.node = address.value_or(network::Ipv4{});
    out.address = {from.own_address};
    return out;
}

std::vector<network::Replica> replicas_of(const std::vector<ServedReplica>& all,
                                          const NameContainer& name_of) {
    std::vector<network::Replica> out;
    for (const auto& replica : all) {
        if (auto known = replica_of(replica, name_of)) out.push_back(std::move(*known));
    }
    return out;
}

network::Service in_network_words(const NamedService& service, const NameContainer& name_of) {
    return {service.name, replicas_of(service.replicas, name_of),
            replicas_of(service.staying, name_of)};
}

bool has_healthy_replica(const NamedService& service) {
    return !service.is_unhealthy && !service.replicas.empty();
}

// Adds a service for each alias that several have. It leads to healthy replicas if any has one.
void add_shared_aliases(const NamedProject& project, const NameContainer& name_of,
                        std::vector<network::Service>& out) {
    for (const auto& [name, services] : services_by_alias(project)) {
        if (services.size() == 1) continue;
        const bool has_healthy = std::ranges::any_of(
            services, [](const auto* one) { return has_healthy_replica(*one); });
        NamedService all{.name = name};
        for (const auto* one : services) {
            auto& list = has_healthy && one->is_unhealthy ? all.staying : all.replicas;
            list.insert(list.end(), one->replicas.begin(), one->replicas.end());
            all.staying.insert(all.staying.end(), one->staying.begin(), one->staying.end());
        }
        out.push_back(in_network_words(all, name_of));
    }
}

void add_part(const ServicePart& part, bool is_chosen, const NameContainer& name_of,
              network::Service& out) {
    auto service = in_network_words(part.service, name_of);
    for (network::Replica& replica : service.replicas) {
        for (const job::ServicePort& port : part.declared.ports) {
            replica.targets[port_of({port.port, port.protocol})] = port.target;
        }
        (is_chosen ? out.replicas : out.staying).push_back(std::move(replica));
    }
    out.staying.insert(out.staying.end(), service.staying.begin(), service.staying.end());
}

void add_declared_services(const NamedProject& project, const NameContainer& name_of,
                           std::vector<network::Service>& out) {
    for (const auto& [name, parts] : parts_by_name(project)) {
        out.push_back({name});
        for (const ServicePart* part : parts) {
            add_part(*part, takes_connections(*part, parts), name_of, out.back());
        }
    }
}

}  // namespace

std::map<std::string, ServiceParts> parts_by_name(const NamedProject& project) {
    std::map<std::string, ServiceParts> out;
    for (const ServicePart& part : project.parts) {
        std::string name{job::project_of(part.service.name)};
        out[name.append("#").append(part.declared.name)].push_back(&part);
    }
    return out;
}

bool takes_connections(const ServicePart& part, const ServiceParts& all) {
    const auto is_healthy = [](const auto* one) { return has_healthy_replica(one->service); };
    return !part.service.is_unhealthy || std::ranges::none_of(all, is_healthy);
}

std::string shared_alias_name(const std::string& service, const std::string& alias) {
    return std::string{job::project_of(service)} + "@" + lower(alias);
}

std::map<std::string, std::set<const NamedService*>> services_by_alias(
    const NamedProject& project) {
    std::map<std::string, std::set<const NamedService*>> by_alias;
    for (const auto& service : project.services) {
        for (const auto& alias : service.aliases) {
            by_alias[shared_alias_name(service.name, alias)].insert(&service);
        }
    }
    return by_alias;
}

std::vector<network::Project> projects_of(const ServiceTable& table, const NameContainer& name_of) {
    std::vector<network::Project> out;
    for (const auto& project : table.projects) {
        network::Project one{.name = project.name};
        for (const auto& id : project.containers)
            one.containers.push_back(name_of(id));
        for (const auto* named : {&project.services, &project.slots}) {
            for (const auto& service : *named) {
                one.services.push_back(in_network_words(service, name_of));
            }
        }
        add_shared_aliases(project, name_of, one.services);
        add_declared_services(project, name_of, one.services);
        for (const auto address : project.addresses) {
            one.addresses.push_back({address});
        }
        out.push_back(std::move(one));
    }
    return out;
}

std::vector<network::Ipv4> members_of(const ServiceTable& table) {
    std::vector<network::Ipv4> out;
    for (const auto& member : table.members) {
        if (const auto address = network::parse_ipv4(member)) out.push_back(*address);
    }
    return out;
}

network::Surroundings surroundings_of(const ServiceTable& table, const NameContainer& name_of) {
    network::Surroundings out{.self = network::parse_ipv4(table.self).value_or(network::Ipv4{}),
                              .published = table.published};
    for (const auto& [node, address, claim, dead] : table.peers) {
        out.peers.push_back({subnet_of(claim), claim.key, address, claim.port, claim.mtu, dead});
    }
    for (const auto& name : table.floating) {
        if (const auto address = network::parse_ipv4(name)) out.floating.insert(*address);
    }
    for (const auto& one : table.shared) {
        if (!one.why_not.empty()) continue;
        out.entrances.push_back({port_of(one.port), one.container_port, one.everywhere,
                                 in_network_words(one.service, name_of)});
    }
    for (const auto& id : table.internal) {
        out.internal.push_back(name_of(id));
    }
    return out;
}

network::Port port_of(const job::PlainPort& port) {
    const bool udp = port.protocol == job::Protocol::Udp;
    return {udp ? network::Protocol::Udp : network::Protocol::Tcp, port.number};
}

network::Subnet subnet_of(const agent::SubnetClaim& claim) {
    return {{claim.base}, claim.prefix};
}

}  // namespace shoal::host::ctrd
