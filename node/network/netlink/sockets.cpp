#include "node/network/netlink/sockets.h"

#include "node/network/netlink/files.h"
#include "node/network/netlink/namespaces.h"
#include "node/network/netlink/netlink.h"
#include "node/network/rules/segments.h"
#include "node/os/descriptor.h"

#include <arpa/inet.h>
#include <cerrno>
#include <limits>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace shoal::network {
namespace {

inet_diag_req_v2 socket_of(const Flow& flow) {
    inet_diag_req_v2 out{};
    out.sdiag_family = AF_INET;
    out.sdiag_protocol = IPPROTO_TCP;
    out.idiag_states = std::numeric_limits<std::uint32_t>::max();
    out.id.idiag_sport = htons(flow.from.port);
    out.id.idiag_dport = htons(flow.to.port);
    out.id.idiag_src[0] = htonl(flow.from.address.value);
    out.id.idiag_dst[0] = htonl(flow.to.address.value);
    // Whichever socket has these ends.
    out.id.idiag_cookie[0] = out.id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    return out;
}

}  // namespace

Result<void> end_connections(const std::string& callers, const std::vector<Flow>& flows) {
    return run_inside(callers, [&]() -> Result<void> {
        auto kernel = Netlink::sockets();
        if (!kernel) return fail(kernel.error());
        for (const Flow& flow : flows) {
            if (flow.answerer.protocol != Protocol::Tcp) continue;
            Message end{SOCK_DESTROY, 0};
            const auto ended = kernel->tell(end.fixed(socket_of(flow)), "closing a connection");
            if (!ended && ended.error().code != Errc::NotFound) return fail(ended.error());
        }
        return {};
    });
}

Result<void> provoke_resets(const std::vector<Flow>& flows) {
    if (flows.empty()) return {};
    const os::Descriptor raw{
        ::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW)};
    if (!raw.open()) return fail(system_error("opening a raw socket", errno));
    // Packets to a caller that is gone wait for ARP, and count against the socket meanwhile.
    const int room = 1 << 28;
    (void)::setsockopt(raw.get(), SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof room);
    for (const Flow& flow : flows) {
        if (flow.answerer.protocol != Protocol::Tcp) continue;
        const auto packet = segment(flow.to, flow.from, SegmentFlag::Ack);
        sockaddr_in caller{};
        caller.sin_family = AF_INET;
        caller.sin_addr.s_addr = htonl(flow.from.address.value);
        // A packet that cannot be sent counts as lost.
        (void)::sendto(raw.get(), packet.data(), packet.size(), 0,
                       reinterpret_cast<const sockaddr*>(&caller), sizeof caller);
    }
    return {};
}

}  // namespace shoal::network
