// What the coordinator makes of membership's verdicts: whom it asks last, and when it waits.
#include "tests/placement/lone_coordinator.h"

#include <gtest/gtest.h>

#include <set>

namespace shoal::placement {
namespace {

const std::vector<NodeId> kTwoOthers{kAnn, kBob};

struct Doubts : testing::Test {
    Doubts() : name(name_with_rank(0, kTwoOthers)) {
        (void)lone.meets(kAnn, "ann");
        (void)lone.meets(kBob, "bob");
    }

    void comes_and_goes(const NodeId& node, Standing gone = Standing::Dead,
                        bool announced = false) {
        for (int i = 0; i < 3; ++i) {
            (void)lone.stands(node, gone, announced);
            (void)lone.stands(node, Standing::Alive);
        }
    }

    std::string verdict(const NodeId& node) {
        for (const Verdict& one : lone.machine().verdicts(name)) {
            if (one.node == node && !one.reasons.empty()) return one.reasons[0].detail;
        }
        return "";
    }

    job::Spec web(std::uint32_t replicas = 1) { return job(replicas, 1, name); }

    std::string name;
    LoneCoordinator lone;
};

TEST_F(Doubts, LeaveASuspectUnaskedWhileOthersMayDo) {
    (void)lone.stands(kBob, Standing::Suspect);
    EXPECT_EQ(asked_of(lone.learns(web())), (std::vector{kAnn, kSelf}));
    EXPECT_EQ(verdict(kBob), "is suspected of having failed, so other nodes are preferred");
}

TEST_F(Doubts, LeaveWhoComesAndGoesUnaskedForAWhile) {
    for (const auto gone : {Standing::Dead, Standing::AgentDown}) {
        lone = LoneCoordinator{};
        (void)lone.meets(kAnn, "ann");
        (void)lone.meets(kBob, "bob");
        comes_and_goes(kBob, gone);
        EXPECT_EQ(asked_of(lone.learns(web())), (std::vector{kAnn, kSelf}));
        EXPECT_EQ(verdict(kBob),
                  "has failed and recovered too often recently, so other nodes are preferred");
    }
    (void)lone.waits(minutes{3});
    EXPECT_EQ(asked_of(lone.learns(web(2), 2)), (std::vector{kAnn, kBob, kSelf}));
}

TEST_F(Doubts, AreNotRaisedByRestartsThatWereAnnouncedNorByBadLinks) {
    comes_and_goes(kBob, Standing::AgentDown, true);
    comes_and_goes(kAnn, Standing::Unreachable);
    EXPECT_EQ(asked_of(lone.learns(web())), (std::vector{kAnn, kBob, kSelf}));
}

TEST_F(Doubts, GiveWayWhenNobodyElseCan) {
    (void)lone.stands(kBob, Standing::Suspect);
    comes_and_goes(kAnn);
    auto asked = lone.learns(web(3));
    EXPECT_EQ(asked_of(asked), (std::vector{kSelf}));
    auto given = awards(lone.bids(kSelf, asked, {900}));
    ASSERT_EQ(given.size(), 1U);
    asked = lone.accepts({Send{kSelf, given[0].award}});
    EXPECT_EQ(asked_of(asked), (std::vector{kAnn, kBob, kSelf})) << "two are missing yet";
    (void)lone.bids(kSelf, asked, {900});
    (void)lone.bids(kBob, asked, {1, 1});
    given = awards(lone.bids(kAnn, asked, {1, 1}));
    std::set<NodeId> takers;
    for (const auto& one : given) {
        takers.insert(one.to);
        EXPECT_EQ(one.award.slots.size(), 1U);
    }
    EXPECT_TRUE(takers.contains(kSelf)) << "the dearest, and the one without doubt";
    EXPECT_EQ(takers.size(), 2U);
}

TEST_F(Doubts, AreNoneWhereOneNodeAloneWillDo) {
    auto spec = web();
    spec.container.mounts.push_back({.source = "data", .target = "/data"});
    (void)lone.sees_volume(kBob, {"data", 0});
    (void)lone.stands(kBob, Standing::Suspect);
    EXPECT_EQ(asked_of(lone.learns(spec)), (std::vector{kBob}));
}

TEST_F(Doubts, KeepWhatRunsWhereItIs) {
    (void)lone.sees(kBob, claim_of(web(), 0, 1));
    (void)lone.learns(web());
    (void)lone.stands(kBob, Standing::Suspect);
    comes_and_goes(kBob);
    EXPECT_TRUE(asked_of(lone.waits(minutes{10})).empty());
}

// ---- many lost at once

// Twenty nodes, we the first for the job; the last five have two replicas each.
struct ManyLost : testing::Test {
    ManyLost() {
        std::vector<NodeId> others;
        for (std::uint64_t i = 1; i < 20; ++i) {
            others.push_back({0, i});
            (void)lone.meets(others.back(), "n" + std::to_string(i));
        }
        spec = job(10, 1, name_with_rank(0, others));
        for (std::uint32_t index = 0; index < 10; ++index) {
            (void)lone.sees({0, 15 + index / 2}, claim_of(spec, index, 1));
        }
        EXPECT_TRUE(asked_of(lone.learns(spec)).empty());
    }

    Effects lose(Standing standing) {
        Effects out;
        for (std::uint64_t i = 15; i < 20; ++i) {
            LoneCoordinator::append(out, lone.stands({0, i}, standing));
        }
        return out;
    }

    // What goes on meanwhile: whoever is asked takes one.
    std::vector<std::uint32_t> replaced(Duration during) {
        std::vector<std::uint32_t> out;
        const Instant end = lone.now() + during;
        while (lone.now() < end) {
            const auto asked = lone.waits(milliseconds{100});
            rounds += sent<BidRequest>(asked).empty() ? 0 : 1;
            Effects answers;
            for (const NodeId& node : asked_of(asked)) {
                LoneCoordinator::append(answers, lone.bids(node, asked, {1, 2, 3, 4}));
            }
            for (const auto& [to, award] : awards(answers)) {
                for (const AwardedSlot& slot : award.slots) {
                    out.push_back(slot.index);
                }
            }
            (void)lone.accepts(answers);
        }
        return out;
    }

    job::Spec spec;
    LoneCoordinator lone;
    int rounds = 0;
};

TEST_F(ManyLost, AreReplacedOneAMinuteWithoutAskingInCircles) {
    (void)lose(Standing::Dead);
    std::set<std::uint32_t> all;
    for (int minute = 0; minute < 9; ++minute) {
        const auto some = replaced(minute == 0 ? seconds{64} : minutes{1});
        EXPECT_EQ(some.size(), 1U) << "minute " << minute;
        all.insert(some.begin(), some.end());
    }
    EXPECT_EQ(all.size(), 9U);
    EXPECT_EQ(rounds, 9);
}

TEST_F(ManyLost, TakeTurnsAlsoWhenTheJobIsChangedMeanwhile) {
    (void)lose(Standing::Unreachable);
    spec.template_gen = 2;
    (void)lone.learns(spec, 2);
    EXPECT_EQ(replaced(seconds{64}).size(), 1U);
}

TEST_F(ManyLost, AreAllReplacedOnceTenMinutesHaveShownThatTheyStayAway) {
    (void)lose(Standing::Dead);
    (void)lone.waits(minutes{10} - milliseconds{1});  // Nobody answers whom we ask.
    EXPECT_GE(replaced(seconds{10}).size(), 9U);
}

TEST_F(ManyLost, AreWaitedForWithAReason) {
    (void)lose(Standing::Dead);
    EXPECT_EQ(replaced(seconds{6}).size(), 1U);
    EXPECT_EQ(lone.machine().sentence(spec.name),
              "9 of 10 not placed: " + spec.name +
                  ".1 and 8 others wait for a turn: 5 of 20 nodes were lost within a minute, so "
                  "replacements are slowed to 1 of 10 a minute");
}

TEST_F(ManyLost, AreReplacedAtOnceWhenHalfAreBack) {
    (void)lose(Standing::Dead);
    (void)lone.waits(seconds{1});
    for (std::uint64_t i = 15; i < 18; ++i) {
        (void)lone.stands({0, i}, Standing::Alive);
    }
    EXPECT_GE(replaced(seconds{10}).size(), 3U) << "what the other two had";
}

TEST_F(ManyLost, AreReplacedAtOnceWhenTheirHostsRefuse) {
    (void)lose(Standing::AgentDown);
    EXPECT_EQ(replaced(seconds{10}).size(), 10U);
}

TEST_F(ManyLost, LongAgoDoNotSlowWhatWhoeverStartsNowReplaces) {
    lone = LoneCoordinator{};
    for (std::uint64_t i = 1; i < 15; ++i) {
        (void)lone.meets({0, i}, "n" + std::to_string(i));
    }
    (void)lose(Standing::Dead);
    for (std::uint32_t index = 0; index < 10; ++index) {
        (void)lone.sees({0, 1}, claim_of(spec, index, 2));
    }
    (void)lone.learns(spec);
    (void)lone.stands({0, 1}, Standing::Dead);
    EXPECT_EQ(replaced(seconds{10}).size(), 10U);
}

TEST_F(ManyLost, HoldNothingUpThatIsNew) {
    (void)lose(Standing::Dead);
    spec.replicas = 15;
    (void)lone.learns(spec, 2);  // Nobody answers to that.
    auto placed = replaced(seconds{10});
    std::sort(placed.begin(), placed.end());
    EXPECT_EQ(placed, (std::vector<std::uint32_t>{0, 10, 11, 12, 13, 14}));
}

}  // namespace
}  // namespace shoal::placement
