// Why a node takes no new work, and how it goes.
#include "tests/agent/lone.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

using placement::ContainerState;

TEST(Trouble, OfTheRuntimeIsTheReasonForNotBidding) {
    Lone lone;
    (void)lone.starts();
    (void)lone.step(RuntimeTroubled{"containerd is away"});
    EXPECT_FALSE(has<StartContainer>(lone.submits(job())));
    EXPECT_THAT(lone.agent().placement().sentence("web"),
                ::testing::HasSubstr("containerd is away"));
    (void)lone.step(RuntimeTroubled{""});
    EXPECT_TRUE(has<StartContainer>(lone.waits(seconds{30})));
}

TEST(Trouble, OfHearingTheOthersIsAReasonForNotBidding) {
    Lone lone;
    (void)lone.starts();
    (void)lone.meets(kAnn);
    const auto bids = [&] {
        const placement::BidRequest request{.request = 1, .job = "web", .slots = 1};
        const auto answer = tests::messages<placement::Message, Transmit>(
            lone.hears(kAnn, placement::Message{request}));
        return answer.size() == 1 && std::holds_alternative<placement::Bid>(answer[0]);
    };
    EXPECT_TRUE(bids());
    // Whoever is accused again and again must look to itself.
    while (lone.agent().membership().local_health() < 3) {
        const membership::Claim accusation{.about = lone.self(),
                                           .incarnation = lone.agent().membership().incarnation(),
                                           .health = membership::Health::Suspect,
                                           .boot = kOurBoot,
                                           .endpoint = at(lone.self())};
        (void)lone.synced(lone.hears(kAnn, membership::Message{membership::Gossip{{accusation}}}));
    }
    EXPECT_FALSE(bids());
}

TEST(Leaving, OfAllOthersMakesANodeSpeakForTheClusterAtOnce) {
    for (const auto last : {membership::Health::Left, membership::Health::Alive}) {
        Lone lone;
        (void)lone.starts();
        (void)lone.meets(kAnn);
        (void)lone.meets(kBob);
        (void)lone.meets(kAnn, membership::Health::Left);
        (void)lone.meets(kBob, last);
        (void)lone.waits(milliseconds{900});
        lone.boots_again();
        EXPECT_EQ(lone.agent().placement().settled(), last == membership::Health::Left);
    }
}

TEST(Leaving, DrainsFirst) {
    Lone lone;
    (void)lone.starts();
    const auto id = lone.runs();
    const auto out = lone.synced(lone.step(Leave{false, seconds{20}}));
    ASSERT_EQ(all<StopContainer>(out).size(), 1U);
    EXPECT_EQ(all<StopContainer>(out)[0].reason, placement::StopReason::Draining);
    EXPECT_TRUE(lone.view().facts.at(lone.self()).draining) << "everybody is told";
    EXPECT_FALSE(has<MustStop>(lone.waits(seconds{10}))) << "it still runs";
    (void)lone.synced(lone.step(RuntimeReported{{id, ContainerState::Exited, 0, ""}}));
    const auto gone = lone.waits(seconds{1});
    ASSERT_EQ(all<MustStop>(gone).size(), 1U);
    EXPECT_FALSE(all<MustStop>(gone)[0].twin);
}

TEST(Leaving, GivesContainersNoLongerThanItsDeadline) {
    Lone lone;
    (void)lone.starts();
    (void)lone.runs();
    const auto out = lone.synced(lone.step(Leave{false, seconds{2}}));
    ASSERT_EQ(all<StopContainer>(out).size(), 1U);
    EXPECT_EQ(all<StopContainer>(out)[0].grace_ms, 2'000U);
    EXPECT_FALSE(has<MustStop>(lone.waits(seconds{21}))) << "others would run it a second time";
    EXPECT_TRUE(has<MustStop>(lone.waits(seconds{3}))) << "whoever should kill it is away";
}

TEST(Leaving, AtOnceKillsWhatRunsAndGoesWhenThatIsDead) {
    Lone lone;
    (void)lone.starts();
    const auto id = lone.runs();
    (void)lone.synced(lone.step(Leave{false, seconds{20}}));
    (void)lone.synced(lone.step(Leave{true, seconds{20}}));
    const auto out = lone.waits(milliseconds{1});
    ASSERT_EQ(all<StopContainer>(out).size(), 1U) << "asked again, it is to be sooner";
    EXPECT_EQ(all<StopContainer>(out)[0].grace_ms, 0U);
    EXPECT_FALSE(has<MustStop>(lone.waits(seconds{5})));
    (void)lone.synced(lone.step(RuntimeReported{{id, ContainerState::Exited, 137, ""}}));
    EXPECT_TRUE(has<MustStop>(lone.waits(seconds{1})));
}

TEST(Leaving, WaitsForAMinuteUntilOthersHaveWhatWasWrittenHere) {
    Lone lone;
    (void)lone.starts();
    (void)lone.meets(kAnn);  // She never answers.
    (void)lone.synced(lone.step(Leave{false, seconds{20}}));
    const auto before = lone.waits(seconds{59});
    EXPECT_FALSE(has<MustStop>(before));
    EXPECT_FALSE(has<store::Notice>(before));
    const auto refused = lone.submits(job());
    ASSERT_EQ(all<WriteDone>(refused).size(), 1U);
    EXPECT_EQ(all<WriteDone>(refused)[0].outcome, store::WriteOutcome::Failed)
        << "it would be lost";
    const auto out = lone.waits(seconds{2});
    ASSERT_EQ(all<store::Notice>(out).size(), 1U);
    EXPECT_EQ(all<store::Notice>(out)[0].kind, store::NoticeKind::NotHandedOver);
    EXPECT_TRUE(has<MustStop>(out));
}

TEST(Leaving, LeavesNothingDueAfterATick) {
    Lone lone;
    (void)lone.starts();
    (void)lone.synced(lone.step(Leave{false, seconds{20}}));
    (void)lone.step(Tick{{3000}});
    EXPECT_GT(lone.agent().wakeup(), lone.now());
}

TEST(Leaving, WithNothingRunningTakesAMoment) {
    Lone lone;
    (void)lone.starts();
    (void)lone.synced(lone.step(Leave{false, seconds{20}}));
    EXPECT_TRUE(has<MustStop>(lone.waits(seconds{1})));
}

}  // namespace
}  // namespace shoal::agent
