#include "node/host/copies/gateway.h"

#include "node/os/descriptor.h"
#include "node/platform/net/advertise.h"
#include "node/platform/sys/files.h"
#include "node/platform/sys/secret.h"

#include <array>
#include <chrono>
#include <cstring>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <sys/socket.h>

namespace shoal::host::copies {
namespace {

constexpr int kPings = 3;
constexpr std::chrono::seconds kPingTimeout{1};
constexpr int kPingPollMs = 100;

bool is_echoed(int socket) {
    // The sequence number cancels the identifier out of the checksum.
    icmphdr request{};
    request.type = ICMP_ECHO;
    request.un.echo.id = static_cast<std::uint16_t>(random_u64());
    request.un.echo.sequence = static_cast<std::uint16_t>(0xffffU - request.un.echo.id);
    request.checksum = htons(0xf7ff);
    if (::send(socket, &request, sizeof request, 0) < 0) return false;
    const auto end = std::chrono::steady_clock::now() + kPingTimeout;
    while (std::chrono::steady_clock::now() < end) {
        pollfd readable{socket, POLLIN, 0};
        (void)::poll(&readable, 1, kPingPollMs);
        std::array<std::uint8_t, 128> packet{};
        if (::recv(socket, packet.data(), packet.size(), 0) <= 0) continue;
        icmphdr reply{};
        std::memcpy(&reply, &packet.at(std::size_t{4} * (packet[0] & 0xfU)), sizeof reply);
        if (reply.type == ICMP_ECHOREPLY && reply.un.echo.id == request.un.echo.id) return true;
    }
    return false;
}

}  // namespace

Result<void> ping_gateway() {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = default_gateway();
    if (address.sin_addr.s_addr == 0)
        return fail(Errc::NotFound, "there is no IPv4 default gateway");
    const os::Descriptor socket{
        ::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP)};
    if (!socket.open() ||
        ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
        return fail(io_error("pinging", "the default gateway"));
    }
    for (int attempt = 0; attempt < kPings; ++attempt) {
        if (is_echoed(socket.get())) return {};
    }
    return fail(Errc::TimedOut, "the default gateway does not answer");
}

}  // namespace shoal::host::copies
