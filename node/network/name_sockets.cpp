#include "node/network/name_sockets.h"

#include "node/network/netlink/files.h"
#include "node/network/netlink/name_redirect.h"
#include "node/network/netlink/namespaces.h"
#include "node/network/rules/ipv4.h"
#include "node/os/descriptor.h"

#include <arpa/inet.h>
#include <cerrno>
#include <cstdint>
#include <netinet/in.h>
#include <sys/socket.h>

namespace shoal::network {
namespace {

// Beyond the ports that Linux gives to clients, and those that servers usually take.
constexpr std::uint16_t kPort = 61'053;

Result<os::Descriptor> bound(int type) {
    os::Descriptor out{::socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
    if (!out.open()) return fail(system_error("opening a DNS socket", errno));
    const int yes = 1;
    (void)::setsockopt(out.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(kPort);
    at.sin_addr.s_addr = ::inet_addr(kNameServer);
    if (::bind(out.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0) {
        return fail(system_error("binding a DNS socket", errno));
    }
    return out;
}

Result<NameSockets> open_here() {
    auto udp = bound(SOCK_DGRAM);
    if (!udp) return fail(udp.error());
    auto tcp = bound(SOCK_STREAM);
    if (!tcp) return fail(tcp.error());
    if (::listen(tcp->get(), SOMAXCONN) != 0) {
        return fail(system_error("listening for DNS queries", errno));
    }
    return NameSockets{std::move(*udp), std::move(*tcp)};
}

Result<NameSockets> open_inside(const std::string& path, bool with_rules) {
    Result<NameSockets> out;
    const auto done = run_inside(path, [&]() -> Result<void> {
        if (with_rules) {
            const Ipv4 server{ntohl(::inet_addr(kNameServer))};
            if (auto set = redirect_name_queries(server, kPort); !set) return set;
        }
        out = open_here();
        return out ? Result<void>{} : fail(out.error());
    });
    if (!done) return fail(done.error());
    return out;
}

}  // namespace

Result<NameSockets> open_name_sockets(const std::string& path) {
    return open_inside(path, true);
}

Result<NameSockets> reopen_name_sockets(const std::string& path) {
    return open_inside(path, false);
}

}  // namespace shoal::network
