#include "node/containerd/names/peer_names.h"

#include "node/base/ascii.h"
#include "node/containerd/names/service_names.h"
#include "node/job/spec.h"

#include <algorithm>
#include <map>
#include <set>

namespace shoal::host::ctrd {
namespace {

// For each virtual address that leads to peers, the addresses of their containers.
using PeerAddresses = std::map<network::Ipv4, std::set<std::uint32_t>>;

void add_peers(const NamedProject& project, const std::string& job, const LocalAddresses& addresses,
               PeerAddresses& out) {
    const std::string name{project.name.starts_with('~') ? job : job::service_of(job)};
    const auto own = std::ranges::find(project.services, name, &NamedService::name);
    if (own == project.services.end()) return;
    std::map<std::string, const NamedService*> peers;
    const auto add = [&](const std::string& service, const std::string& peer_name) {
        const auto peer = peers.find(peer_name);
        if (peer == peers.end()) return;
        if (const auto address = addresses.of_service(project.name, service)) {
            out[*address].insert(peer->second->addresses.begin(), peer->second->addresses.end());
        }
    };
    for (const NamedService& other : project.services) {
        if (other.name == name || other.repository != own->repository) continue;
        if (job::project_of(other.name) != job::project_of(name)) continue;
        peers.emplace(other.name, &other);
        add(other.name, other.name);
    }
    for (const auto& [service, parts] : parts_by_name(project)) {
        if (parts.size() == 1) add(service, parts.front()->service.name);
    }
}

}  // namespace

void move_peers_to_dns(const ServiceTable& table, const std::string& job,
                       const LocalAddresses& addresses, HostNames& names,
                       std::vector<network::HostName>& callers) {
    PeerAddresses peers;
    for (const auto* project : projects_with(table, job)) {
        add_peers(*project, job, addresses, peers);
    }
    if (peers.empty()) return;
    std::map<std::uint32_t, std::vector<std::string>> by_container;
    for (const auto& [name, address] : names.services) {
        for (const auto container : peers[address]) {
            by_container[container].push_back(lower(name));
        }
    }
    // A replica below a headless name already has a reverse record that matches.
    for (const auto& [name, address] : names.services) {
        by_container.erase(address.value);
    }
    std::erase_if(callers, [&](const network::HostName& caller) {
        const auto found = by_container.find(caller.address.value);
        if (found == by_container.end()) return false;
        const auto address = to_string(caller.address);
        names.tasks[caller.name].addresses = {address};
        names.tasks[catalog::reverse_name(address)] = {.name = caller.name,
                                                       .more_names = found->second};
        return true;
    });
}

}  // namespace shoal::host::ctrd
