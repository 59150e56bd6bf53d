#include "node/platform/net/pair_cipher.h"

#include "tests/host/net/handshake_party.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

namespace shoal::host::tests {
namespace {

struct PairNode {
    explicit PairNode(std::uint8_t seed, std::uint8_t cluster_seed = 7)
        : party(seed, cluster_seed) {}

    void meet(const PairNode& other) {
        cipher.note_identity(other.party.identity.public_key());
    }

    [[nodiscard]] Datagram ping(const PairNode& other) const {
        return {other.party.identity.id(), party.identity.id(), 5, 6, to_bytes("ping")};
    }

    Party party;
    PairCipher cipher{party.config, party.keys, party.identity};
};

class PairCipherTest : public ::testing::Test {
protected:
    PairCipherTest() { alice.meet(bob); }

    static std::optional<Stranger> refusal(PairNode& receiver, ByteView bytes) {
        const auto opened = receiver.cipher.open(bytes);
        if (opened) return std::nullopt;
        return opened.error();
    }

    Bytes from_alice() { return alice.cipher.seal(alice.ping(bob)).value(); }

    PairNode alice{1};
    PairNode bob{2};
};

TEST_F(PairCipherTest, OpensAtARecipientThatHasNeverMetTheSender) {
    EXPECT_EQ(bob.cipher.open(from_alice()), alice.ping(bob));
}

TEST_F(PairCipherTest, ComputesTheKeyOncePerPeer) {
    bob.meet(alice);
    for (int i = 0; i < 3; ++i) {
        alice.meet(bob);
        EXPECT_TRUE(bob.cipher.open(from_alice()));
        EXPECT_TRUE(alice.cipher.open(bob.cipher.seal(bob.ping(alice)).value()));
    }
    EXPECT_EQ(alice.party.key_exchanges, 1);
    EXPECT_EQ(bob.party.key_exchanges, 1);
}

TEST_F(PairCipherTest, DoesNotOpenAtAnotherMember) {
    PairNode carol{3};
    EXPECT_EQ(refusal(carol, from_alice()), Stranger::Misaddressed);
}

TEST_F(PairCipherTest, DoesNotOpenWithTheHeaderOfAnotherSender) {
    PairNode carol{3};
    carol.meet(bob);
    Bytes forged = carol.cipher.seal(carol.ping(bob)).value();
    const Bytes genuine = from_alice();
    std::copy_n(genuine.begin(), 42, forged.begin());
    EXPECT_FALSE(bob.cipher.open(forged));
}

TEST_F(PairCipherTest, DoesNotOpenIfModifiedOrTruncated) {
    const Bytes sealed = from_alice();
    for (std::size_t i = 0; i < sealed.size() * 8; ++i) {
        Bytes changed = sealed;
        changed[i / 8] = static_cast<std::uint8_t>(changed[i / 8] ^ (1U << (i % 8)));
        EXPECT_FALSE(bob.cipher.open(changed)) << "bit " << i;
        EXPECT_FALSE(bob.cipher.open(ByteView{sealed}.first(i / 8))) << "size " << i / 8;
    }
}

TEST_F(PairCipherTest, ComputesNoKeyForAStrangerOrANonMember) {
    PairNode stranger{3, 8};
    stranger.meet(bob);
    EXPECT_EQ(refusal(bob, stranger.cipher.seal(stranger.ping(bob)).value()), Stranger::WrongKey);
    bob.party.config.trust.is_member = [](const NodeId&) { return false; };
    EXPECT_EQ(refusal(bob, from_alice()), Stranger::NotMember);
    EXPECT_EQ(bob.party.key_exchanges, 0);
}

TEST_F(PairCipherTest, LooksUpTheKeyOfARecipient) {
    PublicKey found = bob.party.identity.public_key();
    bob.party.config.identity_of = [&](const NodeId&) { return std::optional{found}; };
    EXPECT_FALSE(bob.cipher.seal(bob.ping(alice))) << "the key belongs to another node";
    found = alice.party.identity.public_key();
    EXPECT_TRUE(bob.cipher.seal(bob.ping(alice)));
}

TEST_F(PairCipherTest, RefusesAnInvalidPublicKey) {
    const PublicKey invalid{};
    const NodeId id = alice.party.identity.id_of(invalid);
    alice.cipher.note_identity(invalid);
    EXPECT_FALSE(alice.cipher.seal({id, alice.party.identity.id(), 1, 1, {}}));
}

TEST_F(PairCipherTest, FitsTheLargestPayloadAndNoMore) {
    Datagram datagram = alice.ping(bob);
    datagram.payload.resize(kDatagramPayloadMax);
    EXPECT_EQ(alice.cipher.seal(datagram).value().size(), kDatagramBytes);
    datagram.payload.push_back(0);
    EXPECT_FALSE(alice.cipher.seal(datagram));
}

TEST_F(PairCipherTest, KeepsALimitedNumberOfKeys) {
    bob.party.config.limits.senders_max = 1;
    EXPECT_TRUE(bob.cipher.open(from_alice()));
    bob.cipher.note_identity(PublicKey{});
    EXPECT_TRUE(bob.cipher.open(from_alice()));
    EXPECT_EQ(bob.party.key_exchanges, 2);
}

}  // namespace
}  // namespace shoal::host::tests
