#include "node/network/echoes.h"

#include "node/network/netlink/files.h"
#include "node/os/descriptor.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <span>
#include <sys/socket.h>

namespace shoal::network {
namespace {

constexpr std::size_t kIpHead = 20;
constexpr int kReadMax = 1024;  // at a time, whatever else is sent here

// Type, code, checksum, id ("sh") and number. All that follows is zero and changes no checksum.
using EchoHead = std::array<std::uint8_t, 8>;
constexpr EchoHead kEchoRequest{8, 0, 0x84, 0x97, 's', 'h', 0, 0};
constexpr EchoHead kEchoReply{0, 0, 0x8c, 0x97, 's', 'h', 0, 0};
constexpr std::array<std::uint8_t, 2> kPortUnreachable{3, 3};
constexpr std::uint16_t kDiscardPort = 9;

sockaddr_in socket_address(Ipv4 address) {
    sockaddr_in out{};
    out.sin_family = AF_INET;
    out.sin_addr.s_addr = htonl(address.value);
    return out;
}

}  // namespace

Result<Echoes> Echoes::open(Ipv4 from) {
    os::Descriptor socket{::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP)};
    os::Descriptor datagrams{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
    const auto own = socket_address(from);
    for (const os::Descriptor* one : {&socket, &datagrams}) {
        if (!one->open() ||
            ::bind(one->get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0) {
            return fail(system_error("opening a socket for pings", errno));
        }
    }
    // Requests, of other nodes and of containers, would crowd the answers out.
    constexpr int kIcmpFilter = 1;
    const std::uint32_t all_but_replies = ~(1U << kEchoReply[0] | 1U << kPortUnreachable[0]);
    (void)::setsockopt(socket.get(), SOL_RAW, kIcmpFilter, &all_but_replies,
                       sizeof all_but_replies);
    // Pings to peers that do not answer wait in WireGuard, and count against the socket meanwhile.
    const int room = 1 << 28;
    (void)::setsockopt(socket.get(), SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room);
    (void)::setsockopt(datagrams.get(), SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room);
    return Echoes{std::move(socket), std::move(datagrams)};
}

void Echoes::ask(Ipv4 whom, unsigned size) const {
    std::vector<std::uint8_t> packet(size - kIpHead);
    std::ranges::copy(kEchoRequest, packet.begin());
    const auto to = socket_address(whom);
    (void)::sendto(socket_.get(), packet.data(), packet.size(), 0,
                   reinterpret_cast<const sockaddr*>(&to), sizeof to);
}

void Echoes::knock(Ipv4 whom) const {
    auto to = socket_address(whom);
    to.sin_port = htons(kDiscardPort);
    (void)::sendto(datagrams_.get(), "", 1, 0, reinterpret_cast<const sockaddr*>(&to), sizeof to);
}

Echoes::Answers Echoes::answered() const {
    Answers out;
    for (int read = 0; read < kReadMax; ++read) {
        std::array<std::uint8_t, kIpHead + kEchoReply.size()> head{};
        sockaddr_in from{};
        socklen_t size = sizeof from;
        if (::recvfrom(socket_.get(), head.data(), head.size(), 0,
                       reinterpret_cast<sockaddr*>(&from), &size) < 0) {
            break;
        }
        const auto message = std::span{head}.subspan(kIpHead);
        const Ipv4 sender{ntohl(from.sin_addr.s_addr)};
        if (std::ranges::equal(message, kEchoReply)) out.echoes.insert(sender);
        if (std::ranges::starts_with(message, kPortUnreachable)) out.refusals.insert(sender);
    }
    return out;
}

}  // namespace shoal::network
