#include "node/network/rules/services.h"

#include <algorithm>
#include <optional>

namespace shoal::network {
namespace {

// Nothing: it is reached by ports of its host, if at all.
std::optional<Ipv4> own_address(const Replica& replica, const Ways& ways) {
    if (is_within(ways.tunnelled, replica.address)) return replica.address;
    const auto found = ways.here.find(replica.container);
    if (found == ways.here.end()) return std::nullopt;
    return found->second;
}

// Connections stay, whichever way they took. Datagrams lose nothing by moving: they stay only on
// the way of today, and only for ports that the replica is still said to have.
void let_stay(const Replica& replica, const Ways& ways, std::set<Answerer>& staying) {
    const auto own = own_address(replica, ways);
    const Ipv4 address = own.value_or(replica.address);
    if (!address.is_any()) staying.insert({Protocol::Tcp, {address, 0}});
    if (!replica.container.empty()) return;
    for (const FarPort& port : replica.ports) {
        const bool direct = own && port.protocol == Protocol::Udp;
        staying.insert(
            {port.protocol, direct ? Target{*own, 0} : Target{replica.node, port.host_port}});
    }
}

// Returns where a port leads that some replica lists in its `targets`.
std::vector<Target> targets_of_listed(const Port& port, const Service& service, const Ways& ways) {
    std::vector<Target> out;
    for (const Replica& replica : service.replicas) {
        const auto listed = replica.targets.find(port);
        if (listed == replica.targets.end() && !replica.targets.empty()) continue;
        const std::uint16_t number = replica.targets.empty() ? port.second : listed->second;
        const auto far = std::ranges::find_if(replica.ports, [&](const FarPort& one) {
            return one.protocol == port.first && one.container_port == number;
        });
        if (const auto own = own_address(replica, ways)) {
            out.push_back({*own, number, replica.canary_weight});
        } else if (replica.container.empty() && !replica.needs_tunnel &&
                   far != replica.ports.end()) {
            out.push_back({replica.node, far->host_port, replica.canary_weight});
        }
    }
    return out;
}

void map_listed_ports(const Service& service, const Ways& ways, Translation& translation) {
    std::set<Port> listed;
    for (const Replica& replica : service.replicas) {
        for (const auto& [port, target] : replica.targets) {
            listed.insert(port);
        }
    }
    for (const Port& port : listed) {
        translation.ports.erase(port);
        auto targets = targets_of_listed(port, service, ways);
        if (!targets.empty()) translation.ports.emplace(port, std::move(targets));
    }
}

// Takes targets out, unless no other would be left. They keep the flows they have.
template <class Unwanted>
void set_aside(std::vector<Target>& targets, Protocol protocol, std::set<Answerer>& staying,
               const Unwanted& unwanted) {
    if (std::ranges::all_of(targets, unwanted)) return;
    for (const Target& target : targets) {
        if (unwanted(target)) staying.insert({protocol, target});
    }
    std::erase_if(targets, unwanted);
}

Translation by_working_ways(const Service& service, const Ways& ways) {
    Translation out;
    for (const Replica& replica : service.replicas) {
        let_stay(replica, ways, out.staying);
        if (const auto own = own_address(replica, ways)) {
            out.any.push_back({*own, 0, replica.canary_weight});
        } else if (replica.container.empty() && !replica.needs_tunnel) {
            for (const FarPort& port : replica.ports) {
                out.ports[{port.protocol, port.container_port}].push_back(
                    {replica.node, port.host_port, replica.canary_weight});
            }
        }
    }
    // A replica with an address of its own has every port that another has, and takes its share.
    for (auto& [port, targets] : out.ports) {
        for (const Target& direct : out.any) {
            targets.push_back({direct.address, port.second, direct.canary_weight});
        }
    }
    map_listed_ports(service, ways, out);
    for (const Replica& replica : service.staying) {
        let_stay(replica, ways, out.staying);
    }
    return out;
}

// The node of a replica answers at the published port itself.
void add_published_ports(const Entrance& entrance, const Ways& ways, std::vector<Target>& targets,
                         std::set<Answerer>& staying) {
    for (const auto* replicas : {&entrance.service.replicas, &entrance.service.staying}) {
        for (const Replica& replica : *replicas) {
            if (!replica.needs_tunnel || replica.node.is_any()) continue;
            const Target port{replica.node, entrance.port.second, replica.canary_weight};
            const bool is_used =
                replicas == &entrance.service.replicas && !own_address(replica, ways);
            if (is_used) targets.push_back(port);
            if (is_used || entrance.port.first == Protocol::Tcp)
                staying.insert({entrance.port.first, port});
        }
    }
}

}  // namespace

Translation translation_of(const Service& service, const Ways& ways) {
    Translation out = by_working_ways(service, ways);
    const bool has_way = !out.any.empty() || !out.ports.empty();
    if (has_way || std::ranges::none_of(service.replicas, &Replica::needs_tunnel)) return out;
    return by_working_ways(service, {.here = ways.here, .tunnelled = ways.routed});
}

Translation translation_of(const std::vector<Entrance>& entrances, const Ways& ways) {
    Translation out;
    for (const Entrance& entrance : entrances) {
        Translation one = by_working_ways(entrance.service, ways);
        out.staying.merge(one.staying);
        auto& targets = one.ports[{entrance.port.first, entrance.container_port}];
        if (targets.empty()) {
            for (const Target& direct : one.any) {
                targets.push_back({direct.address, entrance.container_port, direct.canary_weight});
            }
        }
        add_published_ports(entrance, ways, targets, out.staying);
        if (!targets.empty()) out.ports[entrance.port] = std::move(targets);
    }
    return out;
}

void prefer(const std::vector<Subnet>& near, Translation& translation) {
    for (auto& [port, targets] : translation.ports) {
        bool has_canary = false;
        bool has_other = false;
        for (const Target& target : targets) {
            if (is_within(near, target.address))
                (target.is_canary() ? has_canary : has_other) = true;
        }
        set_aside(targets, port.first, translation.staying, [&](const Target& target) {
            return (target.is_canary() ? has_canary : has_other) &&
                   !is_within(near, target.address);
        });
    }
}

void pass_over(const std::set<Target>& silent, Translation& translation) {
    for (auto& [port, targets] : translation.ports) {
        if (port.first != Protocol::Tcp) continue;
        set_aside(targets, port.first, translation.staying,
                  [&](const Target& target) { return silent.contains(target); });
    }
    set_aside(translation.any, Protocol::Tcp, translation.staying, [&](const Target& target) {
        const auto at_some_port = silent.lower_bound(target);
        return at_some_port != silent.end() && at_some_port->address == target.address;
    });
}

}  // namespace shoal::network
