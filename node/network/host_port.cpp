#include "node/network/host_port.h"

#include "node/base/cause.h"
#include "node/network/netlink/files.h"
#include "node/os/descriptor.h"

#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <cstdio>
#include <netinet/in.h>
#include <sys/socket.h>

namespace shoal::network {
namespace {

constexpr int kKeptPortsMax = 256;

// 0, or the errno of the failure.
int try_bind(const os::Descriptor& socket, const Publication& port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port.host_port);
    address.sin_addr.s_addr = htonl(port.host.value);
    const int bound =
        ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
    return bound == 0 ? 0 : errno;
}

Result<os::Descriptor> bound_socket(const Publication& port) {
    const int kind = port.protocol == Protocol::Tcp ? SOCK_STREAM : SOCK_DGRAM;
    os::Descriptor socket{::socket(AF_INET, kind | SOCK_CLOEXEC, 0)};
    if (!socket.open()) return fail(system_error("opening a socket", errno));
    int wrong = try_bind(socket, port);
    if (wrong == EADDRINUSE && port.protocol == Protocol::Tcp) {
        // Old connections of a server that has ended block the port for a minute, unless it is
        // bound with SO_REUSEADDR. That is used only for this second attempt, because a port bound
        // so is not kept from others.
        const int on = 1;
        (void)::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        wrong = try_bind(socket, port);
    }
    switch (wrong) {
        case 0:
            return socket;
        case EADDRINUSE:
            return fail(Errc::Conflict, to_string(port) + " is in use on this host",
                        Cause::PortInUse);
        case EADDRNOTAVAIL:
            return fail(Errc::Refused, to_string(port) + ": " + to_string(port.host) +
                                           " is not an address of this host");
        default:
            return fail(system_error("binding " + to_string(port), wrong));
    }
}

// True if the TCP port is only the local end of connections that the host has made. A translation
// does not disturb those, and a large range among the ephemeral ports nearly always meets one.
bool is_only_a_client(const Publication& port) {
    if (port.protocol != Protocol::Tcp) return false;
    std::array<char, 8> number{};
    (void)std::snprintf(number.data(), number.size(), ":%04X ", unsigned{port.host_port});
    const auto listener = [&](std::size_t digits) {
        return number.data() + std::string(digits, '0') + ":0000 0A";
    };
    const auto four = read_file("/proc/thread-self/net/tcp");
    const auto six = read_file("/proc/thread-self/net/tcp6").value_or("");
    return four && four->find(listener(8)) == std::string::npos &&
           six.find(listener(32)) == std::string::npos;
}

}  // namespace

Result<HostPort> HostPort::take(const Publication& port) {
    const bool keeps = port.count <= kKeptPortsMax;
    HostPort out;
    for (int number = port.host_port; number <= port.last_host_port(); ++number) {
        Publication one = port;
        one.host_port = static_cast<std::uint16_t>(number);
        one.count = 1;
        auto socket = bound_socket(one);
        if (socket) {
            if (keeps) out.sockets_.push_back(std::move(*socket));
        } else if (keeps || socket.error().code != Errc::Conflict || !is_only_a_client(one)) {
            return fail(socket.error());
        }
    }
    return out;
}

}  // namespace shoal::network
