#include "node/host/features/addresses/host_links.h"

#include "node/host/features/addresses/arp_packet.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <sys/socket.h>

namespace shoal::host::addresses {
namespace {

constexpr std::size_t kMacsMax = 16;

bool is_on_subnet(const HostLinks& host, const network::Link& link, network::Ipv4 address) {
    return std::ranges::any_of(host.addresses, [&](const network::Address& own) {
        const auto subnet = network::masked(own.address, own.prefix);
        const std::uint32_t host_part = address.value & ~subnet.mask();
        return own.link == link.index && subnet.contains(address) && host_part != 0 &&
               host_part != ~subnet.mask();
    });
}

sockaddr_ll arp_broadcast_address(int link) {
    sockaddr_ll out{};
    out.sll_family = AF_PACKET;
    out.sll_protocol = htons(ETH_P_ARP);
    out.sll_ifindex = link;
    out.sll_halen = ETH_ALEN;
    std::ranges::fill(out.sll_addr, 0xFF);
    return out;
}

}  // namespace

Result<network::Link> HostLinks::link_for(network::Ipv4 address) const {
    std::string why = "has no Ethernet link in whose subnet this is a host address";
    for (const network::Link& link : links) {
        if (link.mac == 0 || !is_on_subnet(*this, link, address)) continue;
        if (link.has_carrier) return link;
        why = "has no carrier on " + link.name;
    }
    return fail(Errc::NotFound, why);
}

// Linux answers a probe on every link that receives it, whichever of them has the address.
std::vector<placement::MacAddress> HostLinks::macs(const network::Link& link,
                                                   network::Ipv4 address) const {
    std::vector<placement::MacAddress> out{link.mac};
    for (const network::Link& other : links) {
        if (other.mac == 0 || other.mac == link.mac || out.size() == kMacsMax) continue;
        if (other.kind.empty() || other.kind == "macvlan" || is_on_subnet(*this, other, address))
            out.push_back(other.mac);
    }
    return out;
}

bool HostLinks::has(network::Ipv4 address, bool is_floating) const {
    return std::ranges::any_of(addresses, [&](const network::Address& one) {
        return one.address == address && one.is_floating == is_floating;
    });
}

Result<HostLinks> list_host_links() {
    auto kernel = network::Netlink::routing();
    if (!kernel) return fail(kernel.error());
    auto links = network::links(*kernel);
    if (!links) return fail(links.error());
    auto all = network::addresses(*kernel);
    if (!all) return fail(all.error());
    return HostLinks{std::move(*links), std::move(*all)};
}

Result<void> add_floating(const network::Link& link, network::Ipv4 address, Duration lifetime) {
    auto kernel = network::Netlink::routing();
    if (!kernel) return fail(kernel.error());
    const auto seconds = static_cast<std::uint32_t>(lifetime / std::chrono::seconds{1});
    return network::set_floating_address(*kernel, link, address, seconds);
}

Result<void> remove_floating(network::Ipv4 address) {
    auto kernel = network::Netlink::routing();
    if (!kernel) return fail(kernel.error());
    const auto all = network::addresses(*kernel);
    if (!all) return fail(all.error());
    for (const network::Address& one : *all) {
        if (one.address != address || !one.is_floating) continue;
        if (auto removed = network::remove_address(*kernel, one); !removed) return removed;
    }
    return {};
}

Result<os::Descriptor> open_arp_socket(int link, network::Ipv4 address) {
    auto code = std::to_array<sock_filter>({{BPF_LD | BPF_ABS, 0, 0, kArpSenderIpAt},
                                            {BPF_JMP | BPF_JEQ, 0, 1, address.value},
                                            {BPF_RET, 0, 0, kArpBytes},
                                            {BPF_RET, 0, 0, 0}});
    const sock_fprog filter{code.size(), code.data()};
    const sockaddr_ll at = arp_broadcast_address(link);
    os::Descriptor out{::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
    if (!out.open() ||
        ::setsockopt(out.get(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) != 0 ||
        ::bind(out.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0) {
        return fail(Errc::Io, std::string{"cannot open an ARP socket: "} + std::strerror(errno));
    }
    return out;
}

// A packet that cannot be sent counts as lost.
void broadcast_arp(int socket, int link, ByteView packet) {
    const sockaddr_ll to = arp_broadcast_address(link);
    (void)::sendto(socket, packet.data(), packet.size(), 0, reinterpret_cast<const sockaddr*>(&to),
                   sizeof to);
}

}  // namespace shoal::host::addresses
