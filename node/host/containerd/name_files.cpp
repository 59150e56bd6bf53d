#include "node/host/containerd/name_files.h"

#include "node/host/containerd/own_files.h"
#include "node/host/containerd/service_names.h"
#include "node/host/network/hosts_file.h"
#include "node/host/network/name_sockets.h"
#include "node/host/runtime/host_name.h"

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

std::vector<network::HostName> names_for(const placement::SlotId& slot,
                                         const NameFiles::Known& known) {
    auto out = host_names(known.services, slot.job, [&](const auto& project, const auto& service) {
        return known.network.service_address(project, service);
    });
    // To itself that name is its own address, which programs listen at.
    const auto own = hostname_of(slot);
    std::erase_if(out, [&](const network::HostName& one) { return one.name == own; });
    return out;
}

bool is_walled_in(const placement::ContainerId& id, const NameFiles::Known& known) {
    return std::ranges::count(known.services.internal, id) > 0;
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
    auto own_name = wished.hostname.empty() ? hostname_of(slot) : wished.hostname;
    if (!wished.domainname.empty()) own_name = own_name + "." + wished.domainname + " " + own_name;
    const auto gateway = known.network.bridge().subnet.gateway();
    const auto text = network::hosts_file(own_name, attachment.address, {}) +
                      network::extra_hosts(wished.extra_hosts, gateway);
    const auto names = names_for(slot, known);
    const auto whole =
        network::with_services(text, names, caller_names(known.services, slot.job, gateway));
    if (const auto written = write_text(out.hosts_file, whole); !written)
        return fail(written.error());
    auto resolv = network::resolv_conf(network::read_resolv_sources());
    const auto open = names_.open(name, attachment.namespace_path, wished.dns);
    names_.tell(name, job::project_of(slot.job), names, is_walled_in(request.id, known));
    if (const auto kept = keep_servers(folder, wished.dns); !kept) return fail(kept.error());
    if (open) {
        resolv.text = network::with_server(resolv.text, network::kNameServer);
    } else {
        tell_(name + " finds services by its /etc/hosts alone: " + open.error().detail);
    }
    if (!resolv.remark.empty() && !std::exchange(resolver_told_, true)) tell_(resolv.remark);
    const auto resolver =
        network::with_wishes(resolv.text, {wished.dns, wished.dns_search, wished.dns_opt});
    return write_text(out.resolver_file, resolver).map([&] { return out; });
}

void NameFiles::refresh(const placement::ContainerId& id, const std::string& container,
                        const Known& known) {
    const auto names = names_for(id.slot, known);
    const auto callers =
        caller_names(known.services, id.slot.job, known.network.bridge().subnet.gateway());
    const auto written =
        network::refresh_hosts(folder_ + "/" + container + "/hosts", names, callers);
    // There is no file where the container shares the host's network.
    if (!written && written.error().code != Errc::NotFound) tell_(written.error().detail);
    names_.tell(container, job::project_of(id.slot.job), names, is_walled_in(id, known));
}

void NameFiles::remove(const std::string& container) {
    names_.close(container);
    remove_own_files(folder_ + "/" + container);
}

void NameFiles::adopt(const std::set<std::string>& running, const network::Network& network) {
    for (const auto& attachment : network.attachments()) {
        const auto open = names_.reopen(attachment.container, attachment.namespace_path,
                                        kept_servers(folder_ + "/" + attachment.container));
        if (!open) tell_(attachment.container + ": " + open.error().detail);
    }
    for (const auto& name : network::list_directory(folder_).value_or(std::vector<std::string>{})) {
        if (!running.contains(name)) remove(name);
    }
}

}  // namespace shoal::host::ctrd
