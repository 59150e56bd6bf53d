// What the kernel sends on connections while shoal itself says nothing.
#include "tests/host/net/net_pair.h"

#include <algorithm>
#include <sys/resource.h>
#include <sys/socket.h>

namespace shoal::host::tests {
namespace {

// Connections of this process, both ends counted, which the kernel keeps asking for a sign of life.
int kept_alive() {
    rlimit limit{};
    (void)::getrlimit(RLIMIT_NOFILE, &limit);
    const int end = static_cast<int>(std::min<rlim_t>(limit.rlim_cur, 1024));
    int out = 0;
    for (int fd = 0; fd < end; ++fd) {
        int on = 0;
        socklen_t size = sizeof on;
        if (::getsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, &size) == 0 && on != 0) ++out;
    }
    return out;
}

// There is a gossip stream between any two nodes: what one costs at rest, each node pays per peer.
TEST(QuietTransport, SendsNothingOnAGossipStreamAtRest) {
    asio::io_context loop;
    Node a{loop};
    Node b{loop, {.seed = 2}};
    a.transport->send_stream(b.id(), b.at, to_bytes("once"));
    ASSERT_TRUE(run_until(loop, [&] { return !b.messages.empty(); }));
    EXPECT_EQ(kept_alive(), 0);
}

// A person at the other end may wait for hours; nothing but the connection tells that a host is
// gone.
TEST(QuietTransport, AsksForSignsOfLifeAtBothEndsOfARelay) {
    asio::io_context loop;
    Node a{loop};
    Node b{loop, {.seed = 2}};
    std::shared_ptr<Pipe> near;
    a.transport->open_relay(
        b.id(), b.at, [&](Result<std::shared_ptr<Pipe>> pipe) { near = pipe.value_or(nullptr); });
    ASSERT_TRUE(run_until(loop, [&] { return near && !b.pipes.empty(); }));
    EXPECT_EQ(kept_alive(), 2);
}

}  // namespace
}  // namespace shoal::host::tests
