// Protocol 2 between transports: pair keys, join tokens, and the hooks of a member list.
#include "tests/host/net/net_pair.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

namespace shoal::host::tests {
namespace {

constexpr std::uint32_t kJoinTokenId = 77;

// Calls with the token, and accepts both keys.
class TokenKeyRing final : public KeyRing {
public:
    [[nodiscard]] Named key_for(const NodeId& /*peer*/) const override {
        return {kJoinTokenId, &token_};
    }

    [[nodiscard]] const TransportKey* find(std::uint32_t id) const override {
        return id == kJoinTokenId ? &token_ : cluster_.find(id);
    }

private:
    ClusterKeyRing cluster_{cluster_key()};
    TransportKey token_{cluster_key(9)};
};

const KeyRing& token_key_ring() {
    static const TokenKeyRing kRing;
    return kRing;
}

class Protocol2Test : public TransportTest {
protected:
    testing::AssertionResult deliver_datagram(const Node& from, const Node& to) {
        const auto before = to.datagrams.size();
        from.transport->send_datagram(to.id(), to.at, to_bytes("ping"));
        return until([&] { return to.datagrams.size() > before; });
    }

    testing::AssertionResult deliver_message(const Node& from, const Node& to) {
        const auto before = to.messages.size();
        from.transport->send_stream(to.id(), to.at, to_bytes("hello"));
        return until([&] { return to.messages.size() > before; });
    }

    static NodeOptions with_token(std::uint8_t seed) {
        NodeOptions options{};
        options.seed = seed;
        options.keys = &token_key_ring();
        options.trust.is_member = [](const NodeId&) { return false; };
        return options;
    }
};

TEST_F(Protocol2Test, UsesPairKeysOnceThePeersKeyIsKnown) {
    const auto& a = node();
    const auto& b = node(second());
    ASSERT_TRUE(deliver_datagram(a, b));
    EXPECT_EQ(b.counters().pair_datagrams_received, 0U);
    ASSERT_TRUE(deliver_message(a, b));
    ASSERT_TRUE(deliver_datagram(a, b));
    ASSERT_TRUE(deliver_datagram(b, a));
    EXPECT_EQ(a.counters().pair_datagrams_received, 1U);
    EXPECT_EQ(b.counters().pair_datagrams_received, 1U);
    EXPECT_EQ(b.datagrams.back().from, a.id());
}

TEST_F(Protocol2Test, RefusesProtocol1OnceProtocol2IsRequired) {
    const auto& a = node();
    const auto& b = node(second());
    ASSERT_TRUE(deliver_message(b, a));
    a.transport->require_protocol_2(std::chrono::milliseconds{0});
    a.transport->send_datagram({9, 9}, b.at, to_bytes("ping"));
    EXPECT_EQ(a.counters().datagrams_unsent, 1U) << "only a node with a known key is addressed";
    b.transport->send_datagram({}, a.at, to_bytes("with the cluster key"));
    ASSERT_TRUE(
        until([&] { return !a.strangers.empty() && a.strangers.back() == Stranger::SharedKey; }));
    EXPECT_TRUE(a.datagrams.empty());
    EXPECT_TRUE(deliver_datagram(b, a));
    EXPECT_TRUE(deliver_message(b, a));
    EXPECT_TRUE(b.broken.empty());
}

TEST_F(Protocol2Test, AcceptsTheClusterKeyDuringTheGracePeriod) {
    const auto& a = node();
    const auto& b = node(second());
    a.transport->require_protocol_2(std::chrono::hours{1});
    EXPECT_TRUE(deliver_datagram(b, a));
}

TEST_F(Protocol2Test, ReachesASeedWithAPairKeyAfterAProbe) {
    const auto& a = node();
    const auto& b = node(second());
    a.transport->require_protocol_2(std::chrono::milliseconds{0});
    b.transport->require_protocol_2(std::chrono::milliseconds{0});
    b.transport->send_datagram({}, a.at, to_bytes("join"));
    EXPECT_EQ(b.counters().datagrams_unsent, 1U);
    b.transport->probe({}, a.at, 0);
    ASSERT_TRUE(until([&] { return !b.answered.empty(); }));
    b.transport->send_datagram({}, a.at, to_bytes("join"));
    EXPECT_TRUE(until([&] { return !a.datagrams.empty(); }));
}

TEST_F(Protocol2Test, DisconnectsAndRefusesARevokedNode) {
    const auto revoked = std::make_shared<NodeId>();
    NodeOptions options{};
    options.trust.is_member = [revoked](const NodeId& id) { return id != *revoked; };
    const auto& a = node(options);
    const auto& b = node(second());
    const auto& c = node({3});
    ASSERT_TRUE(deliver_message(b, a));
    ASSERT_TRUE(deliver_message(c, a));
    b.transport->send_stream(a.id(), a.at, to_bytes("in flight"));
    *revoked = b.id();
    a.transport->close_untrusted_streams();
    EXPECT_TRUE(a.broken.empty()) << "events are not delivered from inside a call";
    ASSERT_TRUE(until([&] { return !a.broken.empty() && !b.broken.empty(); }));
    b.transport->send_stream(a.id(), a.at, to_bytes("again"));
    b.transport->send_datagram(a.id(), a.at, to_bytes("with the pair key"));
    b.transport->send_datagram({}, a.at, to_bytes("with the cluster key"));
    ASSERT_TRUE(until([&] { return a.strangers.size() == 3; }));
    EXPECT_EQ(a.strangers, std::vector<Stranger>(3, Stranger::NotMember));
    EXPECT_EQ(a.messages.size(), 2U);
    EXPECT_TRUE(a.datagrams.empty());
    a.transport->send_datagram(b.id(), b.at, to_bytes("ping"));
    EXPECT_EQ(a.counters().datagrams_unsent, 1U);
    EXPECT_TRUE(c.broken.empty());
}

TEST_F(Protocol2Test, ClosesTheRelaysOfANode) {
    const auto is_member = std::make_shared<bool>(true);
    NodeOptions options{};
    options.trust.is_member = [is_member](const NodeId&) { return *is_member; };
    const auto& a = node(options);
    const auto& b = node(second());
    std::shared_ptr<Pipe> pipe;
    b.transport->open_relay(a.id(), a.at, [&](const Result<std::shared_ptr<Pipe>>& opened) {
        pipe = opened.value_or(nullptr);
    });
    ASSERT_TRUE(until([&] { return pipe && !a.pipes.empty(); }));
    bool failed = false;
    pipe->read([&](const Result<Bytes>& bytes) { failed = !bytes; });
    *is_member = false;
    a.transport->close_untrusted_streams();
    EXPECT_TRUE(until([&] { return failed; }));
}

TEST_F(Protocol2Test, EndsAConnectionWhoseSummaryIsRefused) {
    const auto seen = std::make_shared<NodeId>();
    NodeOptions options{};
    options.trust.accept_summary = [seen](const NodeId& peer, ByteView) {
        *seen = peer;
        return false;
    };
    const auto& a = node(options);
    const auto& b = node(second());
    b.transport->send_stream(a.id(), a.at, to_bytes("hello"));
    ASSERT_TRUE(until([&] { return !b.broken.empty(); }));
    EXPECT_EQ(*seen, b.id());
    EXPECT_TRUE(a.messages.empty());
}

TEST_F(Protocol2Test, DeliversRecordsWithAProbe) {
    const auto received = std::make_shared<Bytes>();
    NodeOptions options{};
    options.trust.accept_record = [received](ByteView record) {
        received->assign(record.begin(), record.end());
        return true;
    };
    const auto& a = node(options);
    NodeOptions prober = second();
    prober.trust.missing_records = [](ByteView) {
        return std::vector<Bytes>{to_bytes("admission")};
    };
    node(prober).transport->probe(a.id(), a.at, 1);
    EXPECT_TRUE(until([&] { return to_text(*received) == "admission"; }));
}

TEST_F(Protocol2Test, GivesTheHolderOfAJoinTokenAPipeOfItsOwn) {
    const auto& seed = node(with_token(1));
    const auto& joiner = node(with_token(2));
    std::shared_ptr<Pipe> pipe;
    joiner.transport->open_relay({}, seed.at, [&](const Result<std::shared_ptr<Pipe>>& opened) {
        pipe = opened.value_or(nullptr);
    });
    ASSERT_TRUE(until([&] { return pipe && !seed.token_holders.empty(); }));
    EXPECT_EQ(seed.token_holders.front().first, kJoinTokenId);
    EXPECT_EQ(seed.token_holders.front().second, joiner.id());
    EXPECT_TRUE(seed.pipes.empty()) << "it must not reach the API";
}

TEST_F(Protocol2Test, AcceptsAJoinTokenForNothingElse) {
    const auto& seed = node(with_token(1));
    const auto& joiner = node(with_token(2));
    joiner.transport->send_datagram({}, seed.at, to_bytes("ping"));
    ASSERT_TRUE(until([&] { return !seed.strangers.empty(); }));
    joiner.transport->send_stream({}, seed.at, to_bytes("gossip"));
    ASSERT_TRUE(until([&] { return seed.strangers.size() == 2; }));
    EXPECT_EQ(seed.strangers, (std::vector{Stranger::WrongKey, Stranger::NotMember}));
    EXPECT_TRUE(seed.messages.empty());
}

}  // namespace
}  // namespace shoal::host::tests
