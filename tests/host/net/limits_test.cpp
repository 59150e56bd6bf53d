// Where a transport gives up, turns away or ends.
#include "tests/host/net/net_pair.h"

#include <asio/ip/tcp.hpp>

#include <chrono>
#include <vector>

namespace shoal::host::tests {
namespace {

using asio::ip::tcp;

TEST(FullHouse, IsNotSilence) {
    asio::io_context loop;
    NodeOptions options{};
    options.limits.pending_per_source_max = 1;
    options.limits.hello_timeout = std::chrono::milliseconds{300};
    const Node host{loop, options};
    tcp::socket mute{loop};
    mute.connect({asio::ip::make_address(host.at.ip), host.at.port});
    ASSERT_TRUE(run_until(loop, [&] { return host.counters().streams_accepted == 1; }));
    options.seed = 2;
    options.limits.probe_timeout = kPatience;
    const Node peer{loop, options};
    peer.transport->probe(host.id(), host.at, 5);
    ASSERT_TRUE(run_until(loop, [&] { return !peer.probes.empty(); }));
    EXPECT_GE(host.counters().streams_turned_away, 1U);
    EXPECT_EQ(peer.probes.front().reach, membership::Reach::Answered);
}

// A container calls from its host's address, as the agent there does.
TEST(FullHouse, OfMuteCallersMakesRoomForAMember) {
    asio::io_context loop;
    NodeOptions options{};
    options.limits.pending_per_source_max = 2;
    options.limits.hello_timeout = 2 * kPatience;
    const Node host{loop, options};
    std::vector<tcp::socket> mute;
    for (std::size_t i = 1; i <= 2; ++i) {
        mute.emplace_back(loop).connect({asio::ip::make_address(host.at.ip), host.at.port});
        ASSERT_TRUE(run_until(loop, [&] { return host.counters().streams_accepted == i; }));
    }
    options.seed = 2;
    options.limits.probe_timeout = kPatience;
    const Node peer{loop, options};
    peer.transport->probe(host.id(), host.at, 5);
    ASSERT_TRUE(run_until(loop, [&] { return !peer.probes.empty(); }));
    EXPECT_EQ(peer.probes.front().reach, membership::Reach::Answered);
}

TEST(SlowPeer, IsGivenUpAndHoldsUpNobody) {
    asio::io_context loop;
    asio::io_context frozen;
    NodeOptions options{};
    options.limits.queue_bytes = 4U << 20U;
    Node sender{loop, options};
    options.seed = 2;
    Node slow{frozen, options};
    options.seed = 3;
    Node quick{loop, options};
    sender.transport->send_stream(slow.id(), slow.at, to_bytes("first"));
    ASSERT_TRUE(run_until(loop, [&] {
        frozen.restart();
        frozen.poll();
        return !slow.messages.empty();
    }));
    // From here on nobody runs its loop, as if it had been stopped by SIGSTOP.
    std::size_t round = 0;
    ASSERT_TRUE(run_until(loop, [&] {
        ++round;
        sender.transport->send_stream(slow.id(), slow.at, Bytes(1U << 20U, 'x'));
        sender.transport->send_stream(quick.id(), quick.at, to_bytes("tick"));
        return !sender.broken.empty();
    }));
    EXPECT_EQ(sender.broken.front(), slow.id());
    EXPECT_TRUE(run_until(loop, [&] { return quick.messages.size() == round; }));
}

TEST(SlowPeers, AreGivenUpWhenTooMuchWaitsForAllOfThem) {
    asio::io_context loop;
    asio::io_context frozen;
    NodeOptions options{};
    options.limits.queue_bytes_all = 12U << 20U;
    Node sender{loop, options};
    options.seed = 2;
    const Node one{frozen, options};
    options.seed = 3;
    const Node other{frozen, options};
    for (std::size_t i = 0; i < 9; ++i) {
        sender.transport->send_stream(one.id(), one.at, Bytes(1U << 20U, 'x'));
    }
    for (std::size_t i = 0; i < 5; ++i) {
        sender.transport->send_stream(other.id(), other.at, Bytes(1U << 20U, 'x'));
    }
    ASSERT_TRUE(run_until(loop, [&] { return !sender.broken.empty(); }));
    EXPECT_EQ(sender.broken, std::vector{one.id()});
}

TEST(OneNode, DoesNotTakeAllPlaces) {
    asio::io_context loop;
    NodeOptions options{};
    options.limits.incoming_per_node_max = 2;
    Node host{loop, options};
    options.seed = 2;
    Node greedy{loop, options};
    std::vector<std::shared_ptr<Pipe>> pipes;
    for (std::size_t i = 0; i < 3; ++i) {
        greedy.transport->open_relay(host.id(), host.at, [&](auto pipe) {
            if (pipe) pipes.push_back(*pipe);
        });
    }
    ASSERT_TRUE(run_until(loop, [&] { return host.counters().streams_turned_away == 1; }));
    EXPECT_EQ(host.pipes.size(), 2U);
    options.seed = 3;
    const Node other{loop, options};
    other.transport->send_stream(host.id(), host.at, to_bytes("room for me?"));
    EXPECT_TRUE(run_until(loop, [&] { return !host.messages.empty(); }));
}

TEST(OwnAddress, IsNotMistakenForASeed) {
    asio::io_context loop;
    Node node{loop};
    node.transport->send_stream({}, node.at, to_bytes("anybody?"));
    ASSERT_TRUE(run_until(loop, [&] { return !node.unreachable.empty(); }));
    EXPECT_EQ(node.unreachable.front(), "the address belongs to this node");
    EXPECT_TRUE(node.messages.empty());
}

TEST(StoppedTransport, TellsNothingMore) {
    asio::io_context loop;
    Node a{loop};
    NodeOptions options{};
    options.seed = 2;
    Node b{loop, options};
    a.transport->send_stream(b.id(), b.at, to_bytes("x"));
    a.transport->probe(b.id(), b.at, 1);
    a.transport->stop();
    b.transport->stop();
    loop.run();  // Returns, because nothing is left waiting.
    EXPECT_TRUE(a.broken.empty());
    EXPECT_TRUE(a.probes.empty());
}

}  // namespace
}  // namespace shoal::host::tests
