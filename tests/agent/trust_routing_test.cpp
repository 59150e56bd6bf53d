// What the member list does to the other machines of a node.
#include "tests/agent/lone.h"
#include "trust/codec.h"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

struct TrustRouting : testing::Test {
    TrustRouting() {
        (void)lone.starts();
        (void)lone.meets(kAnn);
        (void)lone.meets(kBob);
    }

    // Bob is left out.
    void revoke_ann() {
        trust::Revoke request{.request = 1};
        request.revoked.push_back(kAnn);
        const auto done = all<trust::Done>(lone.synced(lone.step(trust::Request{request})));
        EXPECT_EQ(done.at(0).error, std::nullopt);
    }

    Lone lone;
};

TEST_F(TrustRouting, RevokedIsDeadAndLeftOutIsUnreachableAlsoAfterARestart) {
    revoke_ann();
    (void)lone.waits(seconds{2});  // The roster is written meanwhile.
    for (int boot = 0; boot < 2; ++boot) {
        EXPECT_EQ(lone.view().peers.at(kAnn).standing, Standing::Dead);
        EXPECT_EQ(lone.view().peers.at(kBob).standing, Standing::Unreachable);
        EXPECT_FALSE(lone.view().peers.at(kAnn).left_out);
        EXPECT_TRUE(lone.view().peers.at(kBob).left_out);
        lone.boots_again();
    }
}

TEST_F(TrustRouting, AnExcludedNodeGetsRecordsAndNothingElse) {
    revoke_ann();
    const Effects answer = lone.hears(kAnn, membership::Message{membership::Ping{}});
    EXPECT_EQ(all<Transmit>(answer).size(), 1U);
    EXPECT_EQ(sent<trust::Summary>(answer).size(), 1U);
    const Effects later = lone.waits(seconds{10});
    EXPECT_FALSE(has<Transmit>(later));
    EXPECT_FALSE(has<ProbeStream>(later));
}

TEST_F(TrustRouting, AMemberListDropsAwardsOfUnknownJobs) {
    placement::Award award{.request = 1, .spec = job()};
    const auto is_answered = [&] {
        return !sent<placement::Awarded>(lone.hears(kAnn, placement::Message{award})).empty();
    };
    EXPECT_TRUE(is_answered()) << "the first release sends an award without its job";
    trust::Secure request{.request = 1};
    request.members.push_back(kAnn);
    (void)lone.synced(lone.step(trust::Request{request}));
    EXPECT_FALSE(is_answered());
    (void)lone.submits(job());
    award.spec = *lone.view().spec("web");
    EXPECT_TRUE(is_answered());
    ++award.spec.template_gen;
    EXPECT_FALSE(is_answered());
}

TEST_F(TrustRouting, ANodeThatIsAdmittedAgainGetsTimeToAnswer) {
    (void)lone.waits(minutes{5});
    ASSERT_EQ(lone.view().peers.at(kBob).standing, Standing::Unreachable);
    revoke_ann();
    (void)lone.waits(minutes{1});
    trust::Records message;
    message.records.push_back(trust::sign_record(
        {.after = lone.agent().trust().list().heads(), .change = trust::Admission{kBob, 1}},
        tests::TestSigner{1}));
    (void)lone.synced(lone.hears(kBob, trust::Message{message}));
    const placement::PeerView& bob = lone.view().peers.at(kBob);
    EXPECT_FALSE(bob.left_out);
    EXPECT_EQ(bob.standing, Standing::Unreachable);
    EXPECT_EQ(bob.since, lone.now());
}

TEST_F(TrustRouting, ARevokedNodeIsolatesItselfAndRefusesWrites) {
    trust::Epoch epoch;
    epoch.members.push_back(kAnn);
    epoch.revoked.push_back(lone.self());
    trust::Records message;
    message.records.push_back(trust::sign_record({.change = epoch}, tests::TestSigner{kAnn}));
    (void)lone.synced(lone.hears(kBob, trust::Message{message}));
    EXPECT_TRUE(lone.view().excluded);
    EXPECT_EQ(lone.view().peers.at(kAnn).standing, Standing::Unreachable);
    EXPECT_EQ(all<WriteDone>(lone.submits(job())).at(0).outcome, store::WriteOutcome::Failed);
    EXPECT_EQ(lone.agent().store().find("job/web"), nullptr);
}

}  // namespace
}  // namespace shoal::agent
