#include "node/containerd/names/name_files.h"

#include "node/base/ascii.h"
#include "node/containerd/mounts/own_files.h"
#include "node/containerd/names/peer_names.h"
#include "node/containerd/names/stale_names.h"
#include "node/network/hosts_file.h"
#include "node/network/name_sockets.h"
#include "node/network/netlink/files.h"
#include "node/platform/sys/files.h"
#include "node/runtime/host_name.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <vector>

namespace shoal::host::ctrd {
namespace {

Result<void> write_text(const std::string& path, const std::string& text) {
    std::ofstream file{path, std::ios::trunc | std::ios::binary};
    file << text;
    file.close();
    if (!file) return fail(Errc::Io, "cannot write " + path);
    return {};
}

// The result refers to `known`.
LocalAddresses local_addresses(const NameFiles::Known& known) {
    const auto of_service = [&](const std::string& project, const std::string& service) {
        return known.network.service_address(project, service);
    };
    const auto of_container = [&](const placement::ContainerId& other) {
        const auto attached = known.network.find(known.name_of(other));
        return attached ? std::optional{attached->address} : std::nullopt;
    };
    LocalAddresses addresses{of_service, of_container};
    for (const auto& [subnet, why] : known.network.tunnel().detours) {
        if (!why.empty()) addresses.detoured.push_back(subnet);
    }
    return addresses;
}

// A server on loopback is the container itself, which the agent cannot ask from the host.
bool has_loopback(const std::vector<std::string>& servers) {
    return std::ranges::any_of(servers, [](const std::string& server) {
        return server.starts_with("127.") || server == "::1";
    });
}

// The name servers of a job, for an agent that restarts. Not out of the container's resolv.conf,
// which programs inside may write.
constexpr const char* kServersFile = "/servers";

Result<void> keep_servers(const std::string& folder, const std::vector<std::string>& servers) {
    std::string text;
    for (const auto& server : servers) {
        text.append(server).append("\n");
    }
    return write_text(folder + kServersFile, text);
}

std::vector<std::string> kept_servers(const std::string& folder) {
    std::ifstream file{folder + kServersFile};
    return {std::istream_iterator<std::string>{file}, {}};
}

}  // namespace

Result<NetworkPlace> NameFiles::make(const placement::StartContainer& request,
                                     const network::Attachment& attachment, const Known& known) {
    const auto& name = attachment.container;
    const auto& slot = request.id.slot;
    const auto& wished = request.container.process;
    const auto folder = folder_ + "/" + name;
    if (const auto made = make_own_files(folder); !made) return fail(made.error());
    NetworkPlace out{attachment.namespace_path, folder + "/hosts", folder + "/resolv.conf"};
    // Other containers of the pod use the files already. The resolver's file is written last.
    if (request.in_pod && exists(out.resolver_file)) return out;
    auto own_name = wished.hostname.empty() ? hostname_of(slot) : wished.hostname;
    if (!wished.domainname.empty()) own_name = own_name + "." + wished.domainname + " " + own_name;
    const auto gateway = known.network.bridge().subnet.gateway();
    const auto text = network::hosts_file(own_name, attachment.address, {}) +
                      network::extra_hosts(wished.extra_hosts, gateway);
    if (const auto written = write_text(out.hosts_file, text); !written)
        return fail(written.error());
    if (const auto kept = keep_servers(folder, wished.dns); !kept) return fail(kept.error());
    if (!names_.is_open(name)) {
        if (auto sockets = network::open_name_sockets(attachment.namespace_path)) {
            names_.open(name, std::move(*sockets), wished.dns);
        } else {
            tell_(name +
                  " can resolve services only through its /etc/hosts: " + sockets.error().detail);
        }
    }
    refresh(placement::replica_id(request.id), known);
    const auto sources = network::read_resolv_sources();
    network::ResolverWish resolver{{network::kNameServer}, wished.dns_search, wished.dns_opt};
    if (!names_.is_open(name) || has_loopback(wished.dns)) {
        resolver.servers = network::direct_servers(sources, wished.dns);
    }
    return write_text(out.resolver_file, network::resolv_conf(sources, resolver)).transform([&] {
        return out;
    });
}

void NameFiles::refresh(const placement::ContainerId& id, const Known& known) {
    const auto container = known.name_of(id);
    const auto addresses = local_addresses(known);
    auto names = host_names(known.services, id, addresses);
    auto callers =
        caller_names(known.services, id.slot.job, known.network.bridge().subnet.gateway());
    HostsFile whole{names.services, callers};
    move_peers_to_dns(known.services, id.slot.job, addresses, names, callers);
    without_server_.erase(container);
    if (!names.round_robin.empty() || callers.size() < whole.callers.size()) {
        whole.services.insert(whole.services.end(), names.round_robin.begin(),
                              names.round_robin.end());
        if (!asks_name_server(container)) {
            names.services = whole.services;
            callers = whole.callers;
        }
        without_server_[container] = std::move(whole);
    }
    const auto hosts =
        network::refresh_hosts(folder_ + "/" + container + "/hosts", names.services, callers);
    // There is no file where the container shares the host's network.
    if (!hosts && hosts.error().code != Errc::NotFound) {
        tell_(hosts.error().detail);
        readdressed_.insert(id.slot.job);  // The next change tries again.
    }
    if (adopted_.erase(container) > 0) serve_again(container, known.network);
    names_.tell(container,
                {.hosts = hosts ? *hosts : network::with_services({}, names.services, callers),
                 .zone = std::move(names.tasks),
                 .project = lower(job::project_of(id.slot.job)),
                 .walled_in = std::ranges::count(known.services.internal, id) > 0,
                 .reserved = std::move(names.reserved)});
}

void NameFiles::refresh_changed(const std::set<placement::ContainerId>& containers,
                                const ServiceTable& before, const Known& known) {
    const auto old_addresses = std::exchange(addresses_, known.network.virtual_addresses());
    const auto jobs = jobs_with_stale_names({before, old_addresses}, {known.services, addresses_},
                                            std::exchange(readdressed_, {}));
    for (const auto& id : containers) {
        if (!jobs || jobs->contains(id.slot.job)) refresh(id, known);
    }
}

bool NameFiles::asks_name_server(const std::string& container) const {
    return (names_.is_open(container) || adopted_.contains(container)) &&
           !has_loopback(kept_servers(folder_ + "/" + container));
}

void NameFiles::serve_again(const std::string& container, const network::Network& network) {
    const auto attachment = network.find(container);
    if (!attachment || names_.is_open(container)) return;
    auto sockets = network::reopen_name_sockets(attachment->namespace_path);
    if (!sockets) return tell_(container + ": " + sockets.error().detail);
    names_.open(container, std::move(*sockets), kept_servers(folder_ + "/" + container));
    list_behind_own(container, {});
}

void NameFiles::hand_over_to_host() {
    for (const auto& [container, file] : without_server_) {
        const auto done = network::refresh_hosts(folder_ + "/" + container + "/hosts",
                                                 file.services, file.callers);
        if (!done && done.error().code != Errc::NotFound) tell_(done.error().detail);
    }
    const auto sources = network::read_resolv_sources();
    for (const auto& container : names_.containers()) {
        list_behind_own(container,
                        network::direct_servers(sources, kept_servers(folder_ + "/" + container)));
    }
}

void NameFiles::list_behind_own(const std::string& container,
                                const std::vector<std::string>& servers) {
    const auto path = folder_ + "/" + container + "/resolv.conf";
    const auto done = network::read_file(path).and_then([&](const std::string& old) {
        const auto fresh = network::with_servers_behind(old, network::kNameServer, servers);
        return fresh == old ? Result<void>{} : network::write_over(path, fresh);
    });
    if (!done) tell_(done.error().detail);
}

void NameFiles::remove(const std::string& container) {
    adopted_.erase(container);
    without_server_.erase(container);
    names_.close(container);
    remove_own_files(folder_ + "/" + container);
}

void NameFiles::adopt(const std::set<std::string>& running) {
    adopted_ = running;
    for (const auto& name : network::list_directory(folder_).value_or(std::vector<std::string>{})) {
        if (!running.contains(name)) remove(name);
    }
}

}  // namespace shoal::host::ctrd
