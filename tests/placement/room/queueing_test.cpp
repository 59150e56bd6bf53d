// The coordinator of a job for which none of four nodes has free room.
#include "node/base/cause.h"
#include "tests/placement/lone_coordinator.h"
#include "tests/placement/room/sized_jobs.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

struct Queueing : testing::Test {
    Queueing() {
        (void)lone.meets(kAnn, "ann");
        (void)lone.meets(kBob, "bob");
        (void)lone.meets(kCarol, "carol");
    }

    Effects next_round(Duration within = minutes{3}) {
        for (const Instant end = lone.now() + within; lone.now() < end;) {
            Effects effects = lone.waits(milliseconds{100});
            if (!asked_of(effects).empty()) return effects;
        }
        return {};
    }

    // All nodes decline, and will have room. Returns the next round.
    Effects all_queue(const Effects& asked, Duration within = minutes{3}) {
        const NoBid no{LoneCoordinator::request(asked),
                       {{Filter::Cpu, 0, 0, "will have room", Cause::Queued}},
                       true};
        for (const NodeId& node : asked_of(asked)) {
            (void)lone.hears(node, no);
        }
        return next_round(within);
    }

    static std::vector<NodeId> keepers(const Effects& asked) {
        std::vector<NodeId> out;
        for (const Send& send : all<Send>(asked)) {
            const auto* request = std::get_if<BidRequest>(&send.message);
            if (request != nullptr && !request->keeps_no_room) out.push_back(send.to);
        }
        std::ranges::sort(out);
        return out;
    }

    static std::vector<NodeId> withdrawn_from(const Effects& effects) {
        std::vector<NodeId> out;
        for (const Send& send : all<Send>(effects)) {
            if (std::holds_alternative<Withdrawal>(send.message)) out.push_back(send.to);
        }
        return out;
    }

    // The job's replicas run on Bob.
    void runs(const job::Spec& placed) {
        for (std::uint32_t index = 0; index < placed.replicas; ++index) {
            (void)lone.sees(kBob, claim_of(placed, index, 1));
        }
        EXPECT_THAT(asked_of(lone.learns(placed)), IsEmpty());
    }

    // All nodes decline until the job rests.
    void comes_to_rest(Effects asked) {
        while (!asked.empty()) {
            asked = all_queue(asked, seconds{10});
        }
    }

    Duration replacement_after_a_death(const job::Spec& placed) {
        runs(placed);
        (void)lone.stands(kBob, Standing::Dead);
        (void)next_round();
        return lone.now() - kMorning;
    }

    LoneCoordinator lone;
    std::string name = name_with_rank(0, {kAnn, kBob, kCarol});
    job::Spec spec = sized_service(name, 1000);
};

TEST_F(Queueing, LetsTheSameTwoNodesKeepRoomForOneReplica) {
    Effects asked = lone.learns(spec);
    EXPECT_THAT(keepers(asked), IsEmpty());
    asked = all_queue(asked);
    const auto chosen = keepers(asked);
    EXPECT_THAT(chosen, SizeIs(2));
    for (int round = 0; round < 5; ++round) {
        asked = all_queue(asked);
        EXPECT_EQ(keepers(asked), chosen);
    }
}

TEST_F(Queueing, LetsFourNodesKeepRoomForTwoReplicas) {
    spec.replicas = 2;
    EXPECT_THAT(keepers(all_queue(lone.learns(spec))), SizeIs(4));
}

TEST_F(Queueing, ReplacesAKeeperThatHasBecomeUnreachable) {
    const Effects asked = all_queue(lone.learns(spec));
    (void)all_queue(asked, {});
    EXPECT_THAT(keepers(lone.stands(keepers(asked).at(0), Standing::Unreachable)), SizeIs(2));
}

TEST_F(Queueing, FollowsAnInvitationAtOnceAndThenLeavesAllLines) {
    comes_to_rest(lone.learns(spec));
    const Effects asked = lone.invited(kBob, name);
    EXPECT_THAT(asked_of(asked), ElementsAre(kBob));
    const Effects won = lone.bids(kBob, asked, {1});
    EXPECT_EQ(awards(won).at(0).to, kBob);
    EXPECT_THAT(withdrawn_from(won), UnorderedElementsAre(kSelf, kAnn, kCarol));
}

TEST_F(Queueing, WithdrawsAJobThatNeedsNoRoom) {
    EXPECT_THAT(withdrawn_from(lone.invited(kAnn, "unknown")), ElementsAre(kAnn));
    runs(spec);
    EXPECT_THAT(withdrawn_from(lone.invited(kAnn, name)), ElementsAre(kAnn));
}

TEST_F(Queueing, LetsAnUpdateWaitTwoMinutesForPromisedRoom) {
    runs(spec);
    Effects asked = lone.learns(job(1, 2, name), 2);
    while (!sent<BidRequest>(asked).at(0).instead && lone.now() < kMorning + minutes{5}) {
        asked = all_queue(asked);
    }
    EXPECT_EQ(lone.now(), kMorning + minutes{2});
}

TEST_F(Queueing, PreemptsFromTheThirdRoundOnWhereItDoesTheLeastHarm) {
    spec.priority = 9;
    Effects asked = lone.learns(spec);
    for (int round = 0; round < 2; ++round) {
        EXPECT_EQ(sent<BidRequest>(asked).at(0).preempts, Preemption::None);
        asked = all_queue(asked);
    }
    EXPECT_EQ(sent<BidRequest>(asked).at(0).preempts, Preemption::Any);
    const auto bids = [&](const NodeId& node, std::uint32_t price, const Harm& harm) {
        return lone.hears(
            node, Bid{.request = LoneCoordinator::request(asked), .prices = {price}, .harm = harm});
    };
    (void)bids(kSelf, 1, {.priority = 1, .replicas = 1});
    (void)bids(kAnn, 1, {.priority = 0, .precious = 1, .replicas = 1});
    (void)bids(kBob, 9, {.priority = 0, .replicas = 2});
    const Given given = awards(bids(kCarol, 1, {.priority = 0, .replicas = 3})).at(0);
    EXPECT_EQ(given.to, kBob);
    EXPECT_EQ(given.award.preempts, Preemption::Any);
}

TEST_F(Queueing, AsksAgainWhenAnInheritedPriorityMayHaveChanged) {
    auto site = sized_service("site", 1000, 9, 0);
    (void)lone.learns(site);
    comes_to_rest(lone.learns(spec));
    EXPECT_THAT(asked_of(lone.learns(sized_service("unrelated", 1000, 0, 0))), IsEmpty());
    site.after = {{.job = name}};
    const Effects asked = lone.learns(site, 2);
    EXPECT_THAT(asked_of(asked), SizeIs(4));
    // The executors had not heard of the change yet.
    const Effects again = all_queue(asked, seconds{5});
    EXPECT_THAT(asked_of(again), SizeIs(4));
    comes_to_rest(again);
    site.container.mounts = {{.source = "data", .target = "/data", .shared = true}};
    EXPECT_THAT(asked_of(lone.learns(site, 3)), SizeIs(4));
}

TEST_F(Queueing, StopsNothingAtFirstWhileANodeIsOnlySlow) {
    spec.priority = 9;
    const Effects asked = all_queue(all_queue(lone.learns(spec)));
    const Request request = LoneCoordinator::request(asked);
    (void)lone.hears(kBob, Bid{.request = request, .prices = {1}, .harm = Harm{.replicas = 1}});
    EXPECT_THAT(awards(lone.waits(milliseconds{300})), IsEmpty());
}

TEST_F(Queueing, PlacesAPreemptedTaskAgainOnlyWhenItHasStopped) {
    spec = sized_batch(name, 1000, 1);
    runs(spec);
    auto claim = claim_of(spec, 0, 1, ClaimState::Draining);
    claim.detail_code.cause = Cause::Preempted;
    EXPECT_THAT(asked_of(lone.sees(kBob, claim)), IsEmpty());
    EXPECT_THAT(asked_of(lone.sees_no_more(kBob, claim.slot, 1)), SizeIs(4));
}

TEST_F(Queueing, ReplacesALostServiceAfterOneSecond) {
    EXPECT_EQ(replacement_after_a_death(spec), seconds{1});
}

TEST_F(Queueing, ReplacesALostTemporaryServiceAfterThreeSeconds) {
    spec.ttl_ms = 60'000;
    EXPECT_EQ(replacement_after_a_death(spec), seconds{3});
}

TEST_F(Queueing, ReplacesALostTaskAfterFiveSeconds) {
    EXPECT_EQ(replacement_after_a_death(sized_batch(name, 1000, 1)), seconds{5});
}

TEST_F(Queueing, ReplacesALostTaskWithAPriorityLikeAService) {
    spec = sized_batch(name, 1000, 1);
    spec.priority = 1;
    EXPECT_EQ(replacement_after_a_death(spec), seconds{1});
}

}  // namespace
}  // namespace shoal::placement
