// Replicas where their job does not want them any more, and updates of a job that has not all of
// its replicas.
#include "tests/placement/with_volumes.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

using ::testing::HasSubstr;

struct Moving : Pinning {
    job::Spec plain(std::uint32_t replicas = 1, std::uint64_t template_gen = 1) {
        return job(replicas, template_gen, name);
    }

    static job::Spec only_on(job::Spec spec, const std::string& node) {
        spec.constraints = {{"node.name", Constraint::Op::Equals, node}};
        return spec;
    }

    // Slots from 0 on, each on one of these.
    void stands_on(const job::Spec& spec, const std::vector<NodeId>& nodes) {
        for (std::uint32_t index = 0; index < nodes.size(); ++index) {
            (void)lone.sees(nodes[index], claim_of(spec, index, 1));
        }
    }

    // Everybody asked declines, round after round; what is asked last.
    Effects all_decline(Effects asked, int rounds) {
        for (int round = 0; round < rounds; ++round) {
            Effects next;
            for (const NodeId& node : asked_of(asked)) {
                LoneCoordinator::append(next,
                                        lone.declines(node, asked, {Filter::Cpu, 1, 0, "is full"}));
            }
            while (asked_of(next).empty() && lone.machine().wakeup() != kNever) {
                next = lone.waits(milliseconds{100});
            }
            asked = std::move(next);
        }
        return asked;
    }
};

TEST_F(Moving, StartsFirstWhereTheJobIsWantedNow) {
    stands_on(plain(), {kAnn});
    ASSERT_TRUE(asked_of(lone.learns(plain())).empty());
    const auto asked = lone.learns(only_on(plain(), "bob"), 2);
    EXPECT_EQ(asked_of(asked), (std::vector{kBob}));
    const auto won = all_bid(asked);
    const auto given = awards(won);
    ASSERT_EQ(given.size(), 1U);
    EXPECT_EQ(given[0].award.slots.at(0),
              (AwardedSlot{0, 2, Replaces{kAnn, 1, ReplaceKind::Moved}}));
    (void)lone.accepts(won);
    EXPECT_TRUE(asked_of(lone.sees_no_more(kAnn, {name, 0}, 1)).empty());
    EXPECT_TRUE(asked_of(lone.waits(minutes{10})).empty());
}

TEST_F(Moving, FollowsALabelThatChanges) {
    auto facts = facts_of("ann");
    facts.labels = {{"disk", "ssd"}};
    (void)lone.meets(kAnn, facts);
    auto spec = plain();
    spec.constraints = {{"node.labels.disk", Constraint::Op::NotEquals, "hdd"}};
    stands_on(spec, {kAnn});
    ASSERT_TRUE(asked_of(lone.learns(spec)).empty());
    facts.labels = {{"disk", "hdd"}};
    EXPECT_EQ(asked_of(lone.meets(kAnn, facts)), (std::vector{kBob, kSelf}));
}

TEST_F(Moving, AlsoOfWhatDoesNotWorkWhereItIs) {
    for (const auto state : {ClaimState::Backoff, ClaimState::Unhealthy, ClaimState::Starting}) {
        (void)lone.sees(kAnn, claim_of(plain(), 0, 1, state));
        EXPECT_EQ(asked_of(lone.learns(only_on(plain(), "bob"), 2)), (std::vector{kBob}));
        lone = LoneCoordinator{};
        (void)lone.meets(kAnn, "ann");
        (void)lone.meets(kBob, "bob");
    }
}

TEST_F(Moving, ServesOnWhereItIsWhileNobodyElseMayHaveIt) {
    stands_on(plain(), {kAnn});
    (void)lone.learns(plain());
    const auto effects = lone.learns(only_on(plain(), "dora"), 2);
    EXPECT_TRUE(asked_of(effects).empty());
    EXPECT_THAT(pending(effects),
                HasSubstr("1 of 1 not changed yet: ann does not match node.name == dora"));
}

TEST_F(Moving, IsNothingForWhatRunsOnce) {
    auto spec = plain();
    spec.restart = RestartPolicy::Never;
    stands_on(spec, {kAnn});
    const auto effects = lone.learns(only_on(spec, "bob"), 2);
    EXPECT_TRUE(asked_of(effects).empty());
    EXPECT_THAT(pending(effects), HasSubstr("stays on ann, which its constraints exclude"));
}

TEST_F(Moving, IsNothingForAServiceWhoseEndIsAwaited) {
    auto spec = plain();
    spec.name = name_with_rank(0, kOthers, "shop/migrate-");
    spec.restart = RestartPolicy::Never;
    auto next = plain(0);
    next.name = "shop/web";
    next.after = {{.job = spec.name, .condition = After::Condition::Complete}};
    (void)lone.learns(next);
    stands_on(spec, {kAnn});
    const auto effects = lone.learns(only_on(spec, "bob"), 2);
    EXPECT_TRUE(asked_of(effects).empty());
    EXPECT_THAT(pending(effects), HasSubstr("stays on ann"));
}

TEST_F(Moving, IsForAWorkerWithoutRestartPortAndCheck) {
    auto spec = plain();
    spec.name = name_with_rank(0, kOthers, "shop/worker-");
    spec.restart = RestartPolicy::Never;
    stands_on(spec, {kAnn});
    EXPECT_EQ(asked_of(lone.learns(only_on(spec, "bob"), 2)), (std::vector{kBob}));
}

TEST_F(Moving, IsNotPossibleWithoutItsVolume) {
    stands_on(web(), {kAnn});
    (void)lone.sees_volume(kAnn, kData);
    (void)lone.learns(web());
    const auto effects = lone.learns(only_on(web(), "bob"), 2);
    EXPECT_TRUE(asked_of(effects).empty());
    EXPECT_THAT(pending(effects), HasSubstr("stays on ann, which does not match node.name == bob"));
    EXPECT_THAT(pending(effects), HasSubstr("volume data.0 is on ann"));
}

TEST_F(Moving, TakesAwayWhatIsTooMuchForANode) {
    stands_on(plain(2), {kAnn, kAnn});
    ASSERT_TRUE(asked_of(lone.learns(plain(2))).empty());
    auto apart = plain(2);
    apart.per_node_max = 1;
    const auto given = awards(all_bid(lone.learns(apart, 2)));
    ASSERT_EQ(given.size(), 1U);
    EXPECT_EQ(given[0].to, kBob);
    ASSERT_EQ(given[0].award.slots.size(), 1U);
    EXPECT_EQ(given[0].award.slots[0].index, 1U) << "the first stays";
}

// ---- updates while not all have a place

struct Incomplete : Moving {
    // Two are wanted, and the second has no place anywhere.
    Incomplete() {
        stands_on(plain(), {kAnn});
        (void)all_decline(lone.learns(plain(2)), 5);
    }
};

TEST_F(Incomplete, AnUpdateReachesThoseThatRun) {
    auto asked = lone.learns(plain(2, 2), 2);
    const auto in_its_place = [&] {
        const auto requests = sent<BidRequest>(asked);
        return !requests.empty() && requests[0].instead;
    };
    for (int round = 0; round < 12 && !in_its_place(); ++round) {
        asked = all_decline(asked, 1);
    }
    ASSERT_TRUE(in_its_place()) << "the one that runs is not changed while the other has no place";
    EXPECT_EQ(sent<BidRequest>(asked)[0].instead, (Instead{0, 1}));
    const auto given = awards(lone.bids(kAnn, asked, {1}));
    ASSERT_EQ(given.size(), 1U);
    EXPECT_TRUE(given[0].award.slots.at(0).stop_first);
    EXPECT_THAT(lone.machine().sentence(name), HasSubstr("1 of 2 not placed: "));
}

TEST_F(Incomplete, AnUpdateThatFailsGoesNoFurther) {
    stands_on(plain(3), {kAnn, kBob});
    (void)lone.sees(kSelf, claim_of(plain(3, 2), 2, 5, ClaimState::Failed));
    auto asked = lone.learns(plain(3, 2), 2);
    for (int round = 0; round < 12; ++round) {
        asked = all_decline(asked, 1);
        for (const auto& request : sent<BidRequest>(asked)) {
            EXPECT_EQ(request.instead, std::nullopt) << "it would end what serves";
            EXPECT_EQ(request.slots, 1U);
        }
    }
}

TEST_F(Incomplete, TheMissingOneIsLookedForAllTheSame) {
    auto asked = lone.learns(plain(2, 2), 2);
    bool beside = false;
    for (int round = 0; round < 8; ++round) {
        asked = all_decline(asked, 1);
        const auto requests = sent<BidRequest>(asked);
        beside = beside || (round > 5 && !requests.at(0).instead);
    }
    EXPECT_TRUE(beside) << "every other round";
}

// ---- the bidder's side

TEST(Limits, OfANodeLetOneTakeThePlaceOfAnother) {
    LoneExecutor lone;
    (void)lone.starts();
    (void)lone.runs(job(2), 0);
    (void)lone.runs(job(2), 1);
    auto next = job(2, 2);
    next.per_node_max = 1;
    auto request = request_for(next);
    EXPECT_EQ(sent<NoBid>(lone.asked(request)).size(), 1U);
    request.instead = Instead{0, 1};
    const auto bids = sent<Bid>(lone.asked(request));
    ASSERT_EQ(bids.size(), 1U);
    EXPECT_EQ(bids[0].prices.size(), 1U);
}

}  // namespace
}  // namespace shoal::placement
