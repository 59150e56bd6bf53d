#include "node/containerd/names/container_names.h"

#include "node/network/resolv.h"

namespace shoal::host::ctrd {
namespace {

constexpr std::uint16_t kPort = 53;

// Asked from the host, so that a resolver on its loopback is as good as any.
std::vector<Endpoint> upstream_of(const std::vector<std::string>& servers) {
    std::vector<Endpoint> out;
    for (const auto& server : servers) {
        out.push_back({server, kPort});
    }
    if (out.empty()) out = dns::servers_in(network::read_resolv_sources().etc, {});
    // That is what the C library of the host asks if its file names no server.
    if (out.empty()) out.push_back({"127.0.0.1", kPort});
    return out;
}

}  // namespace

void ContainerNames::open(const std::string& container, network::NameSockets sockets,
                          const std::vector<std::string>& servers) {
    server_->open(container, {sockets.udp.release(), sockets.tcp.release(), upstream_of(servers)});
    open_[container] = nullptr;
}

void ContainerNames::close(const std::string& container) {
    if (open_.erase(container) != 0) server_->close(container);
}

void ContainerNames::tell(const std::string& container, dns::Near near) {
    const auto told = open_.find(container);
    if (told == open_.end() || (told->second && *told->second == near)) return;
    told->second = std::make_shared<const dns::Near>(std::move(near));
    server_->tell(container, told->second);
}

std::vector<std::string> ContainerNames::containers() const {
    std::vector<std::string> out;
    for (const auto& [container, near] : open_) {
        out.push_back(container);
    }
    return out;
}

}  // namespace shoal::host::ctrd
