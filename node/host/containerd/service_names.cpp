#include "node/host/containerd/service_names.h"

#include "node/job/words.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr std::size_t kNamedCallersMax =
    1024;  // of one project: every look-up reads the whole file

network::FarPort far_port(const placement::ServedPort& port) {
    return {port_of(port.port).first, port.port.number, port.host_port};
}

std::optional<network::Replica> replica_of(const ServedReplica& from,
                                           const NameContainer& name_of) {
    network::Replica out;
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

// The project of the job, if it is not kept apart from that, and then its networks.
std::vector<const NamedProject*> projects_with(const ServiceTable& table, const std::string& job) {
    std::vector<const NamedProject*> out;
    for (const auto& project : table.projects) {
        const bool is_in =
            std::any_of(project.containers.begin(), project.containers.end(),
                        [&](const placement::ContainerId& id) { return id.slot.job == job; });
        if (is_in) out.insert(project.name.starts_with('~') ? out.end() : out.begin(), &project);
    }
    return out;
}

std::string lower(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return text;
}

class Names {
public:
    explicit Names(const ServiceAddress& address_of) : address_of_(address_of) {}

    // Their own names, then the aliases of those whose own begin with `prefix`.
    void add(const std::string& project, const std::vector<NamedService>& services,
             const std::string& prefix) {
        for (const auto& service : services) {
            add(service.name, address_of_(project, service.name));
        }
        for (const auto& service : services) {
            if (!service.name.starts_with(prefix)) continue;
            for (const auto& alias : service.aliases) {
                add(alias, address_of_(project, service.name));
            }
        }
    }

    void add(const std::string& name, std::optional<network::Ipv4> address) {
        // Look-ups of host names ignore upper and lower case.
        if (!address || !job::is_host_name(name) || !taken_.insert(lower(name)).second) return;
        out_.push_back({name, *address});
    }

    [[nodiscard]] std::vector<network::HostName> take() { return std::move(out_); }

private:
    const ServiceAddress& address_of_;
    std::set<std::string> taken_{"localhost"};
    std::vector<network::HostName> out_;
};

}  // namespace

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
    network::Surroundings out{.self = network::parse_ipv4(table.self).value_or(network::Ipv4{})};
    for (const auto& [node, address, claim, dead] : table.peers) {
        out.peers.push_back({subnet_of(claim), claim.key, address, claim.port, claim.mtu, dead});
    }
    for (const auto& one : table.shared) {
        if (!one.why_not.empty()) continue;
        out.entrances.push_back({port_of(one.port), one.container_port, one.everywhere,
                                 in_network_words(one.service, name_of)});
    }
    for (const auto& id : table.internal) {
        out.internal.push_back(name_of(id));
    }
    for (const auto& replica : replicas_of(table.guarded, name_of)) {
        for (const auto& port : replica.ports) {
            out.guarded.insert({port.protocol, {replica.node, port.host_port}});
        }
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

std::vector<network::HostName> host_names(const ServiceTable& table, const std::string& job,
                                          const ServiceAddress& address_of) {
    const auto projects = projects_with(table, job);
    Names names{address_of};
    for (const auto* project : projects) {
        const auto links = project->links.find(job);
        if (links == project->links.end()) continue;
        for (const auto& [alias, service] : links->second) {
            names.add(alias, address_of(project->name, service));
        }
    }
    // Siblings come first: a name of theirs is never somebody else's.
    const auto siblings = std::string{job::project_of(job)} + "/";
    for (const auto* project : projects) {
        names.add(project->name, project->services, project->name.starts_with('~') ? siblings : "");
    }
    for (const auto* project : projects) {
        names.add(project->name, project->services, "");
    }
    for (const auto* project : projects) {
        names.add(project->name, project->slots, "");
    }
    return names.take();
}

// Names for the addresses that callers come from. They are made from the addresses, since the name
// of a node may be that of a service or of another node. MariaDB does not accept a name that begins
// like an address.
std::vector<network::HostName> caller_names(const ServiceTable& table, const std::string& job,
                                            network::Ipv4 gateway) {
    std::vector<network::HostName> out{{"host.shoal.internal", gateway}};
    std::set<network::Ipv4> known{gateway};
    const auto add = [&](const char* kind, network::Ipv4 address) {
        std::string name = kind + to_string(address);
        std::replace(name.begin(), name.end(), '.', '-');
        if (known.insert(address).second) out.push_back({name + ".shoal.internal", address});
    };
    if (const auto self = network::parse_ipv4(table.self)) add("node-", *self);
    for (const network::Ipv4 node : members_of(table)) {
        add("node-", node);
    }
    for (const auto& peer : table.peers) {
        add("node-", subnet_of(peer.claim).gateway());
    }
    for (const auto* project : projects_with(table, job)) {
        for (std::size_t i = 0; i < std::min(project->addresses.size(), kNamedCallersMax); ++i) {
            add("container-", {project->addresses[i]});
        }
    }
    return out;
}

}  // namespace shoal::host::ctrd
