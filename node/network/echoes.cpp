#include "node/network/echoes.h"

#include "node/network/netlink/files.h"
#include "node/os/descriptor.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <sys/socket.h>

namespace shoal::network {
namespace {

constexpr std::size_t kIpHead = 20;
constexpr int kReadMax = 1024;  // at a time, whatever else is sent here

// Type, code, checksum, id ("sh") and number. All that follows is zero and changes no checksum.
using EchoHead = std::array<std::uint8_t, 8>;
constexpr EchoHead kEchoRequest{8, 0, 0x84, 0x97, 's', 'h', 0, 0};
constexpr EchoHead kEchoReply{0, 0, 0x8c, 0x97, 's', 'h', 0, 0};

sockaddr_in socket_address(Ipv4 address) {
    sockaddr_in out{};
    out.sin_family = AF_INET;
    out.sin_addr.s_addr = htonl(address.value);
    return out;
}

}  // namespace

Result<Echoes> Echoes::open(Ipv4 from) {
    os::Descriptor socket{::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP)};
    const auto own = socket_address(from);
    if (!socket.open() ||
        ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0) {
        return fail(system_error("opening a socket for pings", errno));
    }
    // Requests, of other nodes and of containers, would crowd the answers out.
    constexpr int kIcmpFilter = 1;
    const std::uint32_t all_but_replies = ~std::uint32_t{1};
    (void)::setsockopt(socket.get(), SOL_RAW, kIcmpFilter, &all_but_replies,
                       sizeof all_but_replies);
    // Pings to peers that do not answer wait in WireGuard, and count against the socket meanwhile.
    const int room = 1 << 28;
    (void)::setsockopt(socket.get(), SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room);
    return Echoes{std::move(socket)};
}

void Echoes::ask(Ipv4 whom, unsigned size) const {
    std::vector<std::uint8_t> packet(size - kIpHead);
    std::ranges::copy(kEchoRequest, packet.begin());
    const auto to = socket_address(whom);
    (void)::sendto(socket_.get(), packet.data(), packet.size(), 0,
                   reinterpret_cast<const sockaddr*>(&to), sizeof to);
}

std::set<Ipv4> Echoes::answered() const {
    std::set<Ipv4> out;
    for (int read = 0; read < kReadMax; ++read) {
        std::array<std::uint8_t, kIpHead + kEchoReply.size()> head{};
        sockaddr_in from{};
        socklen_t size = sizeof from;
        if (::recvfrom(socket_.get(), head.data(), head.size(), 0,
                       reinterpret_cast<sockaddr*>(&from), &size) < 0) {
            break;
        }
        const bool ours = std::equal(kEchoReply.begin(), kEchoReply.end(), head.begin() + kIpHead);
        if (ours) out.insert({ntohl(from.sin_addr.s_addr)});
    }
    return out;
}

}  // namespace shoal::network
