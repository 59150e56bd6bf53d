#include "node/host/network/netlink/sockets.h"

#include "node/host/network/netlink/namespaces.h"
#include "node/host/network/netlink/netlink.h"

#include <arpa/inet.h>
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

}  // namespace shoal::network
