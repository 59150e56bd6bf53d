#include "node/host/containerd/container_names.h"

#include <algorithm>
#include <cctype>

namespace shoal::host::ctrd {
namespace {

constexpr std::uint16_t kPort = 53;

// Asked from the host, so that a resolver on its loopback is as good as any.
std::vector<Endpoint> upstream_of(const std::vector<std::string>& servers) {
    const auto sources = network::read_resolv_sources();
    auto out = dns::servers_in(sources.etc, {network::kNameServer, kPort});
    if (!servers.empty() || out.empty()) {
        out.clear();
        for (const auto& server : servers.empty() ? sources.fallback : servers) {
            out.push_back({server, kPort});
        }
    }
    return out;
}

std::string lower(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return text;
}

}  // namespace

Result<void> ContainerNames::open(const std::string& container, const std::string& namespace_path,
                                  const std::vector<std::string>& servers) {
    if (open_.contains(container)) return {};
    return serve(container, network::open_name_sockets(namespace_path), servers);
}

Result<void> ContainerNames::reopen(const std::string& container, const std::string& namespace_path,
                                    const std::vector<std::string>& servers) {
    if (open_.contains(container)) return {};
    return serve(container, network::reopen_name_sockets(namespace_path), servers);
}

Result<void> ContainerNames::serve(const std::string& container,
                                   Result<network::NameSockets> sockets,
                                   const std::vector<std::string>& servers) {
    if (!sockets) return fail(sockets.error());
    server_->open(container,
                  {sockets->udp.release(), sockets->tcp.release(), upstream_of(servers)});
    open_.insert(container);
    return {};
}

void ContainerNames::close(const std::string& container) {
    if (open_.erase(container) != 0) server_->close(container);
}

void ContainerNames::tell(const std::string& container, std::string_view project,
                          const std::vector<network::HostName>& names, bool walled_in) {
    if (!open_.contains(container)) return;
    auto near = std::make_shared<dns::Near>();
    near->project = lower(std::string{project});
    near->walled_in = walled_in;
    for (const auto& [name, address] : names) {
        const auto text = network::to_string(address);
        const auto own = lower(name);
        near->zone[own].addresses = {text};
        near->zone[catalog::reverse_name(text)].name = own;
    }
    server_->tell(container, std::move(near));
}

}  // namespace shoal::host::ctrd
