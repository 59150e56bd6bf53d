// The trust machine: requests, the database, redeeming, and the exchange of records.
#include "trust/trust.h"

#include "tests/support/disk.h"
#include "tests/support/effects.h"
#include "tests/trust/signers.h"
#include "trust/signed_entry.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

namespace shoal::trust {
namespace {

constexpr TokenId kTestToken = 7;

struct TestNode {
    explicit TestNode(const NodeId& node) : signer{node} { boot(); }

    void boot() { machine = std::make_unique<Trust>(signer.id(), Random{1}, signer, disk.rows()); }

    [[nodiscard]] Effects step(const Input& input) const { return machine->step(now, wall, input); }

    // Also completes the writes.
    Effects synced(const Input& input) {
        Effects out = step(input);
        for (const Persist& persist : tests::all<Persist>(out)) {
            disk.write(persist.batch);
            const Effects more = synced(Persisted{persist.token});
            out.insert(out.end(), more.begin(), more.end());
        }
        return out;
    }

    std::optional<Errc> error_of(const Request& request) {
        return tests::all<Done>(synced(request)).at(0).error;
    }

    tests::TestSigner signer;
    tests::Disk disk{};
    std::unique_ptr<Trust> machine{};
    Instant now{};
    WallTime wall{1000};
};

struct TrustMachine : testing::Test {
    TrustMachine() {
        (void)ann.step(PeerChanged{kBob});
        converse(ann, bob, ann.synced(Request{Secure{1, kLine, Nodes{kBob, kCid}}}));
    }

    // Delivers the messages between two nodes until there are no more. Returns the answers.
    static std::vector<Done> converse(TestNode& from, TestNode& to, const Effects& effects) {
        auto out = tests::all<Done>(effects);
        for (const Send& send : tests::all<Send>(effects)) {
            if (send.to != to.signer.id()) continue;
            const auto more =
                converse(to, from, to.synced(Receive{from.signer.id(), {}, send.message}));
            out.insert(out.end(), more.begin(), more.end());
        }
        return out;
    }

    void issue(Ticket ticket) const {
        ticket.secret = Blob{Bytes(kTokenSecretBytes)};
        const Blob value{sign_ticket(ann.machine->list(), kTestToken, ticket, ann.signer).value()};
        (void)ann.step(TicketChanged{kTestToken, value});
        (void)bob.step(TicketChanged{kTestToken, value});
    }

    static Request redeem(const NodeId& node) { return Redeem{2, kTestToken, node}; }

    static Request revoke_cid() { return Revoke{3, kLine, Nodes(1, kBob), Nodes(1, kCid)}; }

    TestNode ann{kAnn};
    TestNode bob{kBob};
};

TEST_F(TrustMachine, IsIdleWithoutAList) {
    TestNode plain{kDee};
    EXPECT_TRUE(plain.step(Start{}).empty());
    EXPECT_TRUE(plain.step(PeerChanged{kAnn}).empty());
    EXPECT_EQ(plain.machine->wakeup(), kNever);
    EXPECT_TRUE(plain.machine->trusts(kEve));
}

TEST_F(TrustMachine, SpreadsAnEpochAndKeepsItAcrossARestart) {
    EXPECT_TRUE(ann.machine->exchange().agrees(kBob));
    EXPECT_FALSE(ann.machine->exchange().agrees(kCid));
    bob.boot();
    EXPECT_TRUE(tests::has<ListChanged>(bob.step(Start{})));
    EXPECT_THAT(bob.machine->list().members(), testing::ElementsAre(kAnn, kBob, kCid));
    EXPECT_FALSE(bob.machine->trusts(kDee));
}

TEST_F(TrustMachine, RefusesInvalidRequests) {
    EXPECT_EQ(ann.error_of(Secure{1, kLine, {}}), Errc::Conflict);
    EXPECT_EQ(ann.error_of(Revoke{1, kLine, {}, Nodes(1, kAnn)}), Errc::Refused);
    EXPECT_EQ(ann.error_of(Revoke{1, kLine, Nodes(1, kDee), Nodes(1, kCid)}), Errc::Conflict);
    EXPECT_EQ(ann.error_of(Revoke{1, kLine, {}, {}}), Errc::Malformed);
    EXPECT_EQ(ann.error_of(Adopt{1, {}}), Errc::Denied);
    EXPECT_EQ(ann.machine->list().records().size(), 1U);
}

TEST_F(TrustMachine, RevokesOnAFullDiskAndStoresItLater) {
    const Effects effects = ann.step(revoke_cid());
    EXPECT_FALSE(tests::has<Done>(effects));
    const Token token = tests::all<Persist>(effects).at(0).token;
    EXPECT_EQ(tests::all<Done>(ann.step(PersistFailed{token, "full"})).at(0).error, Errc::Io);
    EXPECT_FALSE(ann.machine->trusts(kCid));
    ann.now = ann.machine->wakeup();
    (void)ann.synced(Tick{});
    ann.boot();
    EXPECT_FALSE(ann.machine->trusts(kCid));
}

TEST_F(TrustMachine, RecoveryReplacesAllRows) {
    EXPECT_EQ(ann.error_of(revoke_cid()), std::nullopt);
    EXPECT_EQ(ann.error_of(Recover{1, {5, 5}}), std::nullopt);
    EXPECT_EQ(ann.disk.count(Table::Meta), 1U);
    ann.boot();
    EXPECT_EQ(ann.machine->list().exclusion_of(kBob), Exclusion::LeftOut);
    EXPECT_TRUE(ann.machine->exchange().missing(bob.machine->exchange().inventory()).empty());
}

TEST_F(TrustMachine, ShowsAnAdmissionToNobodyBeforeItIsStored) {
    issue({.uses = 1});
    const Effects effects = ann.step(redeem(kDee));
    EXPECT_FALSE(tests::has<Done>(effects));
    EXPECT_FALSE(tests::has<Send>(effects));
    EXPECT_TRUE(ann.machine->exchange().missing(bob.machine->exchange().inventory()).empty());
    const Effects stored = ann.step(Persisted{tests::all<Persist>(effects).at(0).token});
    EXPECT_EQ(converse(ann, bob, stored).at(0).error, std::nullopt);
    EXPECT_TRUE(bob.machine->trusts(kDee));
}

TEST_F(TrustMachine, LetsTheMakerCountUsesOncePerNode) {
    issue({.uses = 1});
    EXPECT_EQ(converse(bob, ann, bob.synced(redeem(kDee))).at(0).error, std::nullopt);
    EXPECT_EQ(bob.error_of(redeem(kDee)), std::nullopt);
    EXPECT_EQ(bob.error_of(redeem(kEve)), Errc::Denied);
    EXPECT_EQ(ann.machine->tickets().all(ann.signer).at(0).used, 1U);
}

TEST_F(TrustMachine, RefusesALimitedTokenWhileItsMakerIsAway) {
    issue({.uses = 1});
    EXPECT_FALSE(tests::has<Done>(bob.synced(redeem(kDee))));
    bob.now += kMakerTimeout;
    EXPECT_EQ(tests::all<Done>(bob.step(Tick{})).at(0).error, Errc::Unavailable);
}

TEST_F(TrustMachine, RefusesExpiredAndEndedTokensAndRevokedNodes) {
    issue({.expires = WallTime{2000}});
    EXPECT_EQ(bob.error_of(redeem(kDee)), std::nullopt);
    bob.wall = {2000};
    EXPECT_EQ(bob.error_of(redeem(kEve)), Errc::Denied);
    EXPECT_EQ(ann.error_of(revoke_cid()), std::nullopt);
    EXPECT_EQ(ann.error_of(redeem(kEve)), Errc::Denied);
    issue({});
    EXPECT_EQ(ann.error_of(redeem(kCid)), Errc::Denied);
    EXPECT_EQ(ann.error_of(redeem(kEve)), std::nullopt);
}

TEST_F(TrustMachine, ReportsALastingDifferenceOfMembersOnly) {
    for (int round = 0; round < 2; ++round) {
        EXPECT_TRUE(ann.machine->exchange().disputes().empty());
        (void)ann.step(Request{Compared{kBob, {}}});
        (void)ann.step(Request{Compared{kEve, {}}});
        ann.now += kDisputeAfter;
    }
    EXPECT_THAT(ann.machine->exchange().disputes(), testing::ElementsAre(kBob));
    (void)ann.step(Request{Compared{kBob, ann.machine->exchange().fingerprint()}});
    EXPECT_TRUE(ann.machine->exchange().disputes().empty());
}

TEST_F(TrustMachine, AnswersAStrangerOncePerSecond) {
    const Receive asks{kEve, {}, Inventory{}};
    EXPECT_TRUE(tests::has<Send>(ann.step(asks)));
    EXPECT_FALSE(tests::has<Send>(ann.step(asks)));
    ann.now += std::chrono::seconds{1};
    EXPECT_TRUE(tests::has<Send>(ann.step(asks)));
}

TEST_F(TrustMachine, ARemovedNodeNeedsANewTokenAndOthersKeepTheirs) {
    issue({});
    const auto entry = sign_entry(bob.machine->list(), "access/ci", {}, bob.signer).value();
    EXPECT_EQ(ann.error_of(Remove{4, kBob}), std::nullopt);
    EXPECT_EQ(ann.machine->list().exclusion_of(kBob), Exclusion::LeftOut);
    EXPECT_TRUE(open_entry(ann.machine->list(), "access/ci", entry, ann.signer));
    EXPECT_EQ(ann.error_of(redeem(kBob)), Errc::Denied);
    EXPECT_EQ(ann.error_of(redeem(kDee)), std::nullopt);
    issue({});
    EXPECT_EQ(ann.error_of(redeem(kBob)), std::nullopt);
    EXPECT_THAT(ann.machine->list().members(), testing::ElementsAre(kAnn, kBob, kCid, kDee));
}

}  // namespace
}  // namespace shoal::trust
