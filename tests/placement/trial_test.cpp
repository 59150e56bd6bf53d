// An update is on trial for some seconds before anything older ends for it, or the next one begins.
#include "tests/placement/lone_coordinator.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

#include <map>

namespace shoal::placement {
namespace {

const ContainerId kNew{{"web", 0}, 2};

struct Trial : testing::Test {
    Trial() {
        (void)lone.starts();
        (void)lone.meets(kAnn);
    }

    // Ann has what was wanted before; ours is to take its place, and runs.
    Effects updates() {
        (void)lone.sees(kAnn, claim_of(job(), 0, 1));
        (void)lone.learns(job(1, 2), 2);
        (void)lone.takes(job(1, 2), {{0, 2, Replaces{kAnn, 1, ReplaceKind::Moved}}});
        return lone.reports(kNew, ContainerState::Running);
    }

    static std::optional<Claim> said(const Effects& effects) {
        const auto* last = last_said(effects, kNew);
        return last == nullptr ? std::nullopt : last->claim;
    }

    LoneExecutor lone;
};

TEST_F(Trial, IsOverAfterFiveHealthySeconds) {
    const auto first = said(updates());
    EXPECT_EQ(first->state, ClaimState::Healthy) << "it serves at once";
    EXPECT_TRUE(first->on_trial);
    EXPECT_FALSE(said(lone.waits(seconds{5} - milliseconds{1})));
    const auto then = said(lone.waits(milliseconds{1}));
    ASSERT_TRUE(then);
    EXPECT_TRUE(stands(*then));
    EXPECT_FALSE(said(lone.waits(minutes{1}))) << "said once";
}

TEST_F(Trial, BeginsAnewForWhatFellOver) {
    (void)updates();
    (void)lone.waits(seconds{3});
    const auto fell = said(lone.reports(kNew, ContainerState::Exited, 1));
    EXPECT_EQ(fell->state, ClaimState::Backoff);
    EXPECT_FALSE(fell->on_trial);
    (void)lone.waits(seconds{1});
    EXPECT_TRUE(said(lone.reports(kNew, ContainerState::Running))->on_trial);
    EXPECT_FALSE(said(lone.waits(seconds{59})));
    EXPECT_TRUE(stands(*said(lone.waits(seconds{1}))));
}

TEST_F(Trial, IsNotForWhatReplacesNothingOlder) {
    (void)lone.learns(job(2));
    (void)lone.sees(kAnn, claim_of(job(2), 1, 1));
    (void)lone.takes(job(2), {{0, 2, Replaces{kBob, 1, ReplaceKind::PresumedLost}}});
    EXPECT_TRUE(stands(*said(lone.reports(kNew, ContainerState::Running))));
}

TEST_F(Trial, KeepsTheOldOne) {
    (void)lone.learns(job());
    (void)lone.runs(job());
    (void)lone.learns(job(1, 2), 2);
    auto newer = claim_of(job(1, 2), 0, 2);
    newer.replaces = Replaces{kSelf, 1, ReplaceKind::Moved};
    newer.on_trial = true;
    EXPECT_FALSE(has<StopContainer>(lone.sees(kAnn, newer)));
    EXPECT_FALSE(has<StopContainer>(lone.waits(minutes{1})));
    newer.on_trial = false;
    EXPECT_TRUE(has<StopContainer>(lone.sees(kAnn, newer)));
}

TEST_F(Trial, ThatFailedStaysToldWhileOnlyTheOldOneIsWell) {
    (void)updates();
    Effects last;
    for (int failure = 0; failure < 6; ++failure) {
        last = lone.reports(kNew, ContainerState::StartFailed);
        (void)lone.waits(seconds{10});
    }
    ASSERT_EQ(said(last)->state, ClaimState::Failed);
    EXPECT_EQ(last_said(lone.sees(kAnn, claim_of(job(), 0, 1)), kNew), nullptr);
    const auto better = lone.sees(kAnn, claim_of(job(1, 2), 0, 3));
    ASSERT_NE(last_said(better, kNew), nullptr);
    EXPECT_FALSE(last_said(better, kNew)->claim);
}

// ---- the next ones

struct Rollout : testing::Test {
    Rollout() : name(name_with_rank(0, {kAnn, kBob, kCarol})) { (void)lone.meets(kAnn, "ann"); }

    Effects learns(std::uint32_t replicas) {
        for (std::uint32_t index = 0; index < replicas; ++index) {
            (void)lone.sees(kAnn, claim_of(job(replicas, 1, name), index, 1));
        }
        return lone.learns(job(replicas, 2, name), 2);
    }

    // How many slots are awarded, all of them to Ann.
    std::size_t awarded(const Effects& asked, Effects& all) {
        (void)lone.declines(kSelf, asked, {Filter::Cpu, 1, 0, "is full"});
        all = lone.bids(kAnn, asked, std::vector<std::uint32_t>(64, 1));
        std::size_t out = 0;
        for (const auto& given : awards(all)) {
            out += given.award.slots.size();
        }
        return out;
    }

    std::string name;
    LoneCoordinator lone;
};

TEST_F(Rollout, WaitsForTheTrialOfTheOneBefore) {
    Effects given;
    ASSERT_EQ(awarded(learns(3), given), 1U);
    (void)lone.accepts(given, ClaimState::Starting);
    auto claim = claim_of(job(3, 2, name), 0, 2);
    claim.on_trial = true;
    EXPECT_TRUE(asked_of(lone.sees(kAnn, claim)).empty());
    EXPECT_TRUE(asked_of(lone.waits(minutes{1})).empty());
    claim.on_trial = false;
    EXPECT_FALSE(asked_of(lone.sees(kAnn, claim)).empty());
}

TEST_F(Rollout, TakesAFourthAtATime) {
    const std::map<std::uint32_t, std::size_t> cases{{1, 1}, {4, 1}, {5, 2}, {40, 10}};
    for (const auto& [replicas, at_once] : cases) {
        lone = LoneCoordinator{};
        (void)lone.meets(kAnn, "ann");
        Effects given;
        EXPECT_EQ(awarded(learns(replicas), given), at_once) << replicas;
    }
}

}  // namespace
}  // namespace shoal::placement
