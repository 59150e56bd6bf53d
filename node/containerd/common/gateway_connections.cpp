#include "node/containerd/common/gateway_connections.h"

#include "node/containerd/client/on_disk.h"
#include "node/containerd/common/labels.h"

#include <asio/ip/address.hpp>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <fstream>
#include <ifaddrs.h>
#include <netinet/tcp.h>
#include <sstream>
#include <string_view>

namespace shoal::host::ctrd {
namespace {

std::uint32_t hex_word(std::string_view text) {
    std::uint32_t out = 0;
    (void)std::from_chars(text.data(), text.data() + text.size(), out, 16);
    return out;
}

// The kernel prints an address as words of 32 bits in the host's byte order.
std::string address_in_table(std::string_view text) {
    if (text.size() != 32) return asio::ip::address_v4{ntohl(hex_word(text))}.to_string();
    asio::ip::address_v6::bytes_type bytes{};
    for (std::size_t i = 0; i < 4; ++i) {
        const std::uint32_t word = hex_word(text.substr(i * 8, 8));
        std::memcpy(&bytes.at(i * 4), &word, sizeof word);
    }
    const asio::ip::address_v6 address{bytes};
    if (!address.is_v4_mapped()) return address.to_string();
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address).to_string();
}

// This node's gateway connects from the address of the containers' bridge.
void add_interface_addresses(std::set<std::string>& out) {
    ifaddrs* all = nullptr;
    if (::getifaddrs(&all) != 0) return;
    for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
        if (one->ifa_addr == nullptr || one->ifa_addr->sa_family != AF_INET) continue;
        sockaddr_in inet{};
        std::memcpy(&inet, one->ifa_addr, sizeof inet);
        const asio::ip::address_v4 address{ntohl(inet.sin_addr.s_addr)};
        if (!address.is_loopback()) out.insert(address.to_string());
    }
    ::freeifaddrs(all);
}

Result<bool> has_gateway_connection(const std::string& tcp_table,
                                    const std::vector<std::uint16_t>& ports,
                                    std::set<std::string> gateways) {
    add_interface_addresses(gateways);
    for (const auto& path : {tcp_table, tcp_table + "6"}) {
        std::ifstream table{path};
        for (const auto& peer : connected_peers(table, ports)) {
            if (gateways.contains(peer)) return true;
        }
    }
    return false;
}

}  // namespace

std::set<std::string> gateway_addresses(const ServiceTable& services) {
    std::set<std::string> out{services.members.begin(), services.members.end()};
    out.insert(services.self);
    for (const NetworkPeer& peer : services.peers) {
        if (peer.dead) {
            out.erase(peer.address);  // Its connections are never closed.
        } else {
            out.insert(asio::ip::address_v4{peer.claim.base + 1}.to_string());
        }
    }
    return out;
}

std::set<std::string> connected_peers(std::istream& table,
                                      const std::vector<std::uint16_t>& ports) {
    std::set<std::string> out;
    for (std::string line; std::getline(table, line);) {
        std::string number;
        std::string local;
        std::string remote;
        std::string state_text;
        std::istringstream{line} >> number >> local >> remote >> state_text;
        // In FIN_WAIT1, the end of a response is still on its way.
        const auto state = hex_word(state_text);
        if (state != TCP_ESTABLISHED && state != TCP_SYN_RECV && state != TCP_FIN_WAIT1) continue;
        const auto port = static_cast<std::uint16_t>(hex_word(local.substr(local.find(':') + 1)));
        if (std::ranges::count(ports, port) == 0) continue;
        out.insert(address_in_table(remote.substr(0, remote.find(':'))));
    }
    return out;
}

Awaitable<placement::CheckReport> run_idle_check(Site& site, placement::CheckContainer request) {
    using placement::CheckOutcome;
    placement::CheckReport out{.id = request.id, .number = request.number};
    const auto name = containerd_id({site.settings.node, request.id});
    const auto task = co_await site.client.task(name);
    if (!task) co_return out;
    const auto path = "/proc/" + std::to_string(task->pid) + "/net/tcp";
    const auto read = [path, ports = request.idle_ports, gateways = site.gateway_addresses] {
        return has_gateway_connection(path, ports, gateways);
    };
    Disks::Errand errand{path, "listing the connections of a container"};
    const auto is_busy = co_await on_disk(site.disks, std::move(errand), read);
    if (is_busy) out.outcome = *is_busy ? CheckOutcome::Failed : CheckOutcome::Passed;
    co_return out;
}

}  // namespace shoal::host::ctrd
