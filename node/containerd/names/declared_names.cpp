#include "node/containerd/names/declared_names.h"

#include "node/runtime/served_replicas.h"

#include <algorithm>
#include <utility>

namespace shoal::host::ctrd {
namespace {

// The longest form comes first, because a reverse lookup returns the first name of an address.
std::vector<std::string> forms_of(const ServiceParts& parts) {
    const std::string& name = parts.front()->declared.name;
    std::set<std::string> name_spaces;
    std::vector<std::string> out;
    for (const ServicePart* part : parts) {
        if (part->name_space.empty() || !name_spaces.insert(part->name_space).second) continue;
        for (const char* suffix : {".svc.cluster.local", ".svc", ""}) {
            out.emplace_back(name).append(".").append(part->name_space).append(suffix);
        }
    }
    out.push_back(name);
    return out;
}

// As in Kubernetes, a replica without listed ports has one SRV record with port 0.
void add_places(const std::string& host, const job::ServiceName& declared,
                std::vector<catalog::PlaceRecord>& places) {
    if (declared.ports.empty()) places.push_back({.host = host});
    for (const job::ServicePort& port : declared.ports) {
        places.push_back({.port = port.port, .host = host, .container_port = port.port});
    }
}

// Adds "_PORT._PROTOCOL.NAME" for each named port.
void add_named_places(const std::string& name, const std::string& host,
                      const job::ServiceName& declared, catalog::Zone& zone) {
    for (const job::ServicePort& port : declared.ports) {
        if (port.name.empty()) continue;
        const char* protocol = port.protocol == job::Protocol::Udp ? "._udp." : "._tcp.";
        auto& places =
            zone[std::string{"_"}.append(port.name).append(protocol).append(name)].places;
        const catalog::PlaceRecord place{
            .port = port.port, .host = host, .container_port = port.port};
        if (places.empty() || places.back() != place) places.push_back(place);
    }
}

}  // namespace

void DeclaredNames::add(const std::string& service, const ServiceParts& parts) {
    const auto address = asker_.addresses.of_service(asker_.project, service);
    const auto forms = forms_of(parts);
    if (forms.size() > 1) out_.reserved.insert({".cluster.local", ".svc"});
    const bool is_headless =
        std::ranges::all_of(parts, [](const auto* part) { return part->declared.headless; });
    for (const std::string& name : forms) {
        if (!take(name) || !address) continue;
        if (is_headless) {
            add_headless(name, parts, *address);
        } else {
            out_.services.push_back({name, *address});
            for (const ServicePart* part : parts) {
                add_named_places(name, forms.front(), part->declared, out_.tasks);
            }
        }
        add_hosts(name, parts);
    }
}

// A name is reserved even while it has no address. The names below it are not, because a service or
// a namespace may be called like a public domain, such as "app" or "dev".
bool DeclaredNames::take(const std::string& name) {
    if (!taken_.insert(name).second) return false;
    out_.reserved.insert(name);
    return true;
}

// Returns nothing if the replica cannot be reached at an address of its own.
DeclaredNames::Address DeclaredNames::own_address(const ServedReplica& replica) const {
    if (replica.here) return asker_.addresses.of_container(replica.container);
    const network::Ipv4 address{replica.own_address};
    if (address.is_any() || network::is_within(asker_.addresses.detoured, address)) return {};
    return address;
}

DeclaredNames::Address DeclaredNames::address_of(const NamedHost& host) const {
    if (host.slot == asker_.id.slot) return asker_.addresses.of_container(asker_.id);
    if (!host.replica) return {};
    const auto own = own_address(*host.replica);
    if (own || host.replica->here) return own;
    return asker_.addresses.of_service(asker_.project, host.slot_service);
}

// A replica that only the ports of its node lead to has the virtual address of its slot, or else
// that of the whole service.
DeclaredNames::Address DeclaredNames::address_of(const ServedReplica& replica,
                                                 const ServicePart& part,
                                                 network::Ipv4 virtual_address) const {
    const auto own = own_address(replica);
    if (own || replica.here) return own;
    const auto host = std::ranges::find_if(
        part.hosts, [&](const NamedHost& one) { return one.replica == replica; });
    if (host == part.hosts.end()) return virtual_address;
    return asker_.addresses.of_service(asker_.project, host->slot_service)
        .value_or(virtual_address);
}

std::vector<std::string> DeclaredNames::addresses_of(const ServiceParts& parts,
                                                     network::Ipv4 virtual_address) const {
    std::set<std::string> out;
    for (const ServicePart* part : parts) {
        if (!takes_connections(*part, parts)) continue;
        for (const ServedReplica& replica : part->service.replicas) {
            const auto address = address_of(replica, *part, virtual_address);
            if (address) out.insert(to_string(*address));
        }
    }
    return {out.begin(), out.end()};
}

void DeclaredNames::add_headless(const std::string& name, const ServiceParts& parts,
                                 network::Ipv4 virtual_address) {
    out_.round_robin.push_back({name, virtual_address});
    catalog::Records records{.addresses = addresses_of(parts, virtual_address)};
    if (records.addresses.empty()) return;
    const std::string domain = "." + forms_of(parts).front();
    for (const ServicePart* part : parts) {
        for (const NamedHost& host : part->hosts) {
            if (!host.replica || !address_of(host)) continue;
            add_places(host.name + domain, part->declared, records.places);
            add_named_places(name, host.name + domain, part->declared, out_.tasks);
        }
    }
    out_.tasks[name] = std::move(records);
}

// Slots may share a fixed host name. It then belongs to the asker, or to the first that has an
// address.
void DeclaredNames::add_hosts(const std::string& name, const ServiceParts& parts) {
    const std::string domain = "." + name;
    std::vector<const NamedHost*> hosts;
    for (const ServicePart* part : parts) {
        for (const NamedHost& host : part->hosts) {
            hosts.insert(host.slot == asker_.id.slot ? hosts.begin() : hosts.end(), &host);
        }
    }
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        add_host(hosts[i]->name + domain, *hosts[i], i < kNamedSlotsMax);
    }
}

void DeclaredNames::add_host(const std::string& name, const NamedHost& host, bool is_in_file) {
    out_.reserved.insert(name);
    const auto address = address_of(host);
    if (!address || !take(name)) return;
    if (is_in_file) {
        out_.services.push_back({name, *address});
    } else {
        out_.tasks[name].addresses = {to_string(*address)};
    }
}

}  // namespace shoal::host::ctrd
