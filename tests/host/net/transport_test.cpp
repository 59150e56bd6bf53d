#include "tests/host/net/net_pair.h"

#include <asio/connect.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/read.hpp>
#include <asio/steady_timer.hpp>
#include <asio/write.hpp>

#include <optional>

namespace shoal::host::tests {
namespace {

using membership::Reach;

TEST_F(TransportTest, CarriesDatagramsBothWays) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_datagram(b.id(), b.at, to_bytes("ping"));
    ASSERT_TRUE(until([&] { return !b.datagrams.empty(); }));
    EXPECT_EQ(b.datagrams[0].from, a.id());
    EXPECT_EQ(b.datagrams[0].source, a.at);
    EXPECT_EQ(b.datagrams[0].text, "ping");
    b.transport->send_datagram({}, a.at, to_bytes("pong"));
    ASSERT_TRUE(until([&] { return !a.datagrams.empty(); }));
    EXPECT_EQ(a.datagrams[0].from, b.id());
}

TEST_F(TransportTest, CarriesTheLargestDatagramAndNoLarger) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_datagram(b.id(), b.at, Bytes(kDatagramPayloadMax + 1, 'x'));
    a.transport->send_datagram(b.id(), b.at, Bytes(kDatagramPayloadMax, 'y'));
    ASSERT_TRUE(until([&] { return !b.datagrams.empty(); }));
    EXPECT_EQ(b.datagrams[0].text, std::string(kDatagramPayloadMax, 'y'));
    EXPECT_EQ(a.counters().datagrams_unsent, 1U);
    EXPECT_EQ(a.counters().datagram_bytes_sent, kDatagramBytes);
}

TEST_F(TransportTest, HearsAllThatHasComeBeforeATimerThatIsDue) {
    auto& a = node();
    auto& b = node(second());
    for (int i = 0; i < 20; ++i) {
        a.transport->send_datagram(b.id(), b.at, to_bytes("here"));
    }
    std::optional<std::size_t> heard;
    asio::steady_timer due{loop, std::chrono::steady_clock::now()};
    due.async_wait([&](const std::error_code&) { heard = b.datagrams.size(); });
    ASSERT_TRUE(until([&] { return heard.has_value(); }));
    EXPECT_EQ(*heard, 20U);
}

TEST_F(TransportTest, DropsADatagramMeantForAnotherNode) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_datagram(NodeId{1, 1}, b.at, to_bytes("for another"));
    a.transport->send_datagram(b.id(), b.at, to_bytes("for you"));
    ASSERT_TRUE(until([&] { return !b.datagrams.empty(); }));
    EXPECT_EQ(b.datagrams[0].text, "for you");
    EXPECT_EQ(b.counters().misaddressed, 1U);
}

TEST_F(TransportTest, CarriesMessagesInOrderOnOneConnection) {
    auto& a = node();
    auto& b = node(second());
    for (int i = 0; i < 500; ++i) {
        a.transport->send_stream(b.id(), b.at, to_bytes(std::to_string(i)));
    }
    ASSERT_TRUE(until([&] { return b.messages.size() == 500; }));
    for (std::size_t i = 0; i < 500; ++i) {
        EXPECT_EQ(b.messages[i].text, std::to_string(i));
    }
    EXPECT_EQ(b.messages[0].from, a.id());
    EXPECT_EQ(b.counters().streams_accepted, 1U);
}

TEST_F(TransportTest, AnswersOnTheConnectionItWasCalledOn) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_stream(b.id(), b.at, to_bytes("call"));
    ASSERT_TRUE(until([&] { return !b.messages.empty(); }));
    b.transport->send_stream(a.id(), a.at, to_bytes("answer"));
    ASSERT_TRUE(until([&] { return !a.messages.empty(); }));
    EXPECT_EQ(a.messages[0].from, b.id());
    EXPECT_EQ(a.counters().streams_accepted, 0U);
}

TEST_F(TransportTest, AnswersOnTheLatestConnectionOfAPeer) {
    auto& former = node();
    auto& later = node();  // The same process, as far as others can tell.
    auto& b = node(second());
    former.transport->send_stream(b.id(), b.at, to_bytes("first"));
    ASSERT_TRUE(until([&] { return b.messages.size() == 1; }));
    later.transport->send_stream(b.id(), b.at, to_bytes("second"));
    ASSERT_TRUE(until([&] { return !b.broken.empty() && !former.broken.empty(); }));
    b.transport->send_stream(later.id(), later.at, to_bytes("answer"));
    ASSERT_TRUE(until([&] { return !later.messages.empty(); }));
    EXPECT_TRUE(former.messages.empty());
}

// Where the power failed nothing tells a connection that its peer is another process now.
TEST_F(TransportTest, GivesUpItsConnectionToAFormerBootWhenTheNextCalls) {
    const auto& former = node();
    auto options = NodeOptions{};
    options.boot = 2;
    const auto& later = node(options);
    const auto& b = node(second());
    b.transport->send_stream(former.id(), former.at, to_bytes("to the former"));
    ASSERT_TRUE(until([&] { return !former.messages.empty(); }));
    later.transport->send_stream(b.id(), b.at, to_bytes("here again"));
    ASSERT_TRUE(until([&] { return !b.broken.empty() && !former.broken.empty(); }));
    b.transport->send_stream(later.id(), later.at, to_bytes("answer"));
    ASSERT_TRUE(until([&] { return !later.messages.empty(); }));
    EXPECT_EQ(later.counters().streams_accepted, 0U);
}

TEST_F(TransportTest, TellsAnEmptyNodeMuchAtOnce) {
    const auto& a = node();
    const auto& b = node(second());
    constexpr std::size_t kMessages = 96;
    for (std::size_t i = 0; i < kMessages; ++i) {
        a.transport->send_stream(b.id(), b.at, Bytes(256U << 10U, 'v'));
    }
    ASSERT_TRUE(until([&] { return b.messages.size() == kMessages || !a.broken.empty(); }));
    EXPECT_TRUE(a.broken.empty());
}

TEST_F(TransportTest, CarriesALargeMessage) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_stream(b.id(), b.at, Bytes(kStreamPayloadMax, 'z'));
    ASSERT_TRUE(until([&] { return !b.messages.empty(); }));
    EXPECT_EQ(b.messages[0].text.size(), kStreamPayloadMax);
}

TEST_F(TransportTest, CallsFromTheAddressItListensOn) {
    Node::Options options{};
    options.seed = 9;
    options.bind = {"127.0.0.9", 0};
    const auto& other = node();
    const auto& caller = node(options);
    caller.transport->send_stream(other.id(), other.at, to_bytes("from where?"));
    ASSERT_TRUE(until([&] { return !other.messages.empty(); }));
    EXPECT_EQ(other.messages.front().source.ip, "127.0.0.9");
}

TEST_F(TransportTest, TalksToASeedWhoseIdIsNotKnown) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_stream({}, b.at, to_bytes("hello"));
    ASSERT_TRUE(until([&] { return !b.messages.empty(); }));
    EXPECT_EQ(b.messages[0].from, a.id());
}

TEST_F(TransportTest, TellsBothEndsThatAStreamBroke) {
    auto& a = node();
    auto& b = node(second());
    auto& c = node({3});
    a.transport->send_stream(b.id(), b.at, to_bytes("from a"));
    b.transport->send_stream(c.id(), c.at, to_bytes("from b"));
    ASSERT_TRUE(until([&] { return !b.messages.empty() && !c.messages.empty(); }));
    const auto gone = b.id();
    drop(b);
    ASSERT_TRUE(until([&] { return !a.broken.empty() && !c.broken.empty(); }));
    EXPECT_EQ(a.broken[0], gone);
    EXPECT_EQ(c.broken[0], gone);
}

TEST_F(TransportTest, ClosesAnIdleStreamWithoutAnAlarm) {
    NodeOptions options{};
    options.limits.idle = std::chrono::milliseconds{20};
    auto& a = node(options);
    auto& b = node(second());
    a.transport->send_stream(b.id(), b.at, to_bytes("once"));
    ASSERT_TRUE(until([&] { return !b.messages.empty(); }));
    ASSERT_TRUE(until(
        [&] { return a.counters().streams_finished == 1 && b.counters().streams_finished == 1; }));
    a.transport->send_stream(b.id(), b.at, to_bytes("again"));
    ASSERT_TRUE(until([&] { return b.messages.size() == 2; }));
    ASSERT_TRUE(until([&] { return b.counters().streams_finished == 2; }));
    b.transport->send_stream(a.id(), a.at, to_bytes("from here"));
    ASSERT_TRUE(until([&] { return !a.messages.empty(); }));
    EXPECT_TRUE(a.broken.empty());
    EXPECT_TRUE(b.broken.empty());
}

TEST_F(TransportTest, ClosesIdleStreamsSoonerAboveALimit) {
    NodeOptions options{};
    options.limits.outgoing_kept = 1;
    options.limits.surplus_idle = std::chrono::milliseconds{20};
    auto& a = node(options);
    auto& b = node(second());
    auto& c = node({.seed = 3});
    a.transport->send_stream(b.id(), b.at, to_bytes("one"));
    a.transport->send_stream(c.id(), c.at, to_bytes("two"));
    ASSERT_TRUE(until([&] { return b.messages.size() == 1 && c.messages.size() == 1; }));
    ASSERT_TRUE(until([&] { return a.counters().streams_finished == 1; }));
    EXPECT_TRUE(a.broken.empty());
}

TEST_F(TransportTest, ReportsAMessageThatCouldNotBeDelivered) {
    auto& a = node();
    auto& b = node(second());
    const auto at = b.at;
    const auto id = b.id();
    drop(b);
    a.transport->send_stream(id, at, to_bytes("lost"));
    ASSERT_TRUE(until([&] { return !a.broken.empty(); }));
    EXPECT_EQ(a.broken[0], id);
    ASSERT_EQ(a.unreachable.size(), 1U);
}

TEST_F(TransportTest, ProbesALivingPeer) {
    auto& a = node();
    auto& b = node(second());
    a.transport->probe(b.id(), b.at, 7);
    ASSERT_TRUE(until([&] { return !a.probes.empty(); }));
    EXPECT_EQ(a.probes[0].peer, b.id());
    EXPECT_EQ(a.probes[0].question, 7U);
    EXPECT_EQ(a.probes[0].reach, Reach::Answered);
    EXPECT_FALSE(a.probes[0].heard_our_datagrams);
    EXPECT_TRUE(b.broken.empty());
}

TEST_F(TransportTest, LearnsFromAProbeThatItsDatagramsArrive) {
    auto& a = node();
    auto& b = node(second());
    a.transport->send_datagram(b.id(), b.at, to_bytes("ping"));
    ASSERT_TRUE(until([&] { return !b.datagrams.empty(); }));
    a.transport->probe(b.id(), b.at, 8);
    ASSERT_TRUE(until([&] { return !a.probes.empty(); }));
    EXPECT_TRUE(a.probes[0].heard_our_datagrams);
}

TEST_F(TransportTest, ProbesADeadAgentOnALivingHost) {
    auto& a = node();
    auto& b = node(second());
    const auto at = b.at;
    const auto id = b.id();
    drop(b);
    a.transport->probe(id, at, 9);
    ASSERT_TRUE(until([&] { return !a.probes.empty(); }));
    EXPECT_EQ(a.probes[0].reach, Reach::Refused);
}

TEST_F(TransportTest, ProbesAListenerThatNeverAnswers) {
    NodeOptions options{};
    options.limits.probe_timeout = std::chrono::milliseconds{50};
    auto& a = node(options);
    asio::ip::tcp::acceptor mute{loop, {asio::ip::make_address("127.0.0.1"), 0}};
    a.transport->probe({1, 1}, {"127.0.0.1", mute.local_endpoint().port()}, 10);
    ASSERT_TRUE(until([&] { return !a.probes.empty(); }));
    EXPECT_EQ(a.probes[0].reach, Reach::Silent);
    EXPECT_TRUE(a.probes[0].connected);
    EXPECT_EQ(a.probe_connected, std::vector{true});
}

TEST_F(TransportTest, ProbesAListenerThatHangsUp) {
    NodeOptions options{};
    options.limits.probe_timeout = std::chrono::milliseconds{200};
    auto& a = node(options);
    asio::ip::tcp::acceptor rude{loop, {asio::ip::make_address("127.0.0.1"), 0}};
    int hung_up = 0;
    std::function<void()> accept = [&] {
        rude.async_accept([&](const std::error_code& error, asio::ip::tcp::socket) {
            if (error) return;
            ++hung_up;
            accept();
        });
    };
    accept();
    a.transport->probe({1, 1}, {"127.0.0.1", rude.local_endpoint().port()}, 10);
    ASSERT_TRUE(until([&] { return !a.probes.empty(); }));
    EXPECT_EQ(a.probes[0].reach, Reach::Silent) << "a connection was made, so nobody refused";
    EXPECT_GT(hung_up, 1) << "it must try again before it gives up";
    EXPECT_FALSE(a.probe_connected.at(1)) << "a closed connection shows no stalled agent";
}

TEST_F(TransportTest, LearnsWhoAnswersAtAnAddressAloneBeItAClone) {
    auto& a = node();
    auto& b = node(second());
    NodeOptions copied{};
    copied.boot = 2;
    auto& clone = node(copied);
    for (const Node* there : {&b, &clone}) {
        a.answered.clear();
        a.transport->probe({}, there->at, 0);
        ASSERT_TRUE(until([&] { return !a.answered.empty(); }));
        EXPECT_EQ(a.answered, std::vector{there->id()});
    }
    EXPECT_EQ(clone.id(), a.id());
}

TEST_F(TransportTest, NoticesThatAnotherNodeIsThere) {
    auto& a = node();
    auto& b = node(second());
    a.transport->probe({9, 9}, b.at, 11);
    ASSERT_TRUE(until([&] { return !a.probes.empty(); }));
    EXPECT_EQ(a.probes[0].reach, Reach::Silent);
    EXPECT_EQ(a.wrong_nodes, std::vector{b.id()});
    a.transport->send_stream({9, 9}, b.at, to_bytes("not for b"));
    ASSERT_TRUE(until([&] { return !a.broken.empty(); }));
    EXPECT_EQ(a.broken[0], (NodeId{9, 9}));
    EXPECT_TRUE(b.messages.empty());
}

struct RejectCase {
    const char* why;
    NodeOptions joiner;
    Reject reason;
    Stranger stranger;
};

TEST_F(TransportTest, TellsAJoinerWhyItIsTurnedAway) {
    NodeOptions key = second();
    key.key = 8;
    NodeOptions cluster = second();
    cluster.cluster = {3, 4};
    NodeOptions old = second();
    old.proto = {2, 2};
    NodeOptions young = second();
    young.proto = {4, 5};
    NodeOptions member{};
    member.proto = {3, 3};
    const std::vector<RejectCase> cases{
        {"another key", key, Reject::WrongKey, Stranger::WrongKey},
        {"another cluster", cluster, Reject::WrongCluster, Stranger::WrongCluster},
        {"too old", old, Reject::ProtoTooOld, Stranger::OtherProto},
        {"too new", young, Reject::ProtoTooNew, Stranger::OtherProto},
    };
    for (const auto& c : cases) {
        SCOPED_TRACE(c.why);
        auto& a = node(member);
        auto& b = node(c.joiner);
        b.transport->send_stream({}, a.at, to_bytes("join"));
        ASSERT_TRUE(until([&] { return !b.rejects.empty() && !a.strangers.empty(); }));
        EXPECT_EQ(b.rejects[0], c.reason);
        EXPECT_EQ(a.strangers[0], c.stranger);
        EXPECT_TRUE(a.messages.empty());
    }
}

TEST_F(TransportTest, DropsDatagramsUnderAnotherKey) {
    auto& a = node();
    NodeOptions other = second();
    other.key = 8;
    auto& b = node(other);
    b.transport->send_datagram(a.id(), a.at, to_bytes("hello"));
    ASSERT_TRUE(until([&] { return !a.strangers.empty(); }));
    EXPECT_EQ(a.strangers[0], Stranger::WrongKey);
    EXPECT_EQ(a.counters().wrong_key, 1U);
    EXPECT_TRUE(a.datagrams.empty());
}

TEST_F(TransportTest, NamesThePortThatIsInUse) {
    auto& a = node();
    NodeOptions same = second();
    same.bind = a.at;
    const Node b{loop, same};
    ASSERT_FALSE(b.started);
    EXPECT_EQ(b.started.error().code, Errc::Conflict);
    EXPECT_EQ(b.started.error().detail,
              "TCP " + to_string(a.at) +
                  " is in use by another process; stop it, or choose another port with --port");
}

TEST_F(TransportTest, WorksOverIpv6) {
    NodeOptions options{};
    options.bind = {"::1", 0};
    const Node probe{loop, options};
    if (!probe.started) return;  // A host without IPv6; nothing to show.
    auto& a = node(options);
    options.seed = 2;
    auto& b = node(options);
    a.transport->send_datagram(b.id(), b.at, to_bytes("ping"));
    a.transport->send_stream(b.id(), b.at, to_bytes("hello"));
    ASSERT_TRUE(until([&] { return !b.datagrams.empty() && !b.messages.empty(); }));
    EXPECT_EQ(b.datagrams[0].source, a.at);
}

}  // namespace
}  // namespace shoal::host::tests
