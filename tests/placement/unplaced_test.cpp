// Jobs that no node would have: quiet, until one of the nodes may have a place.
#include "tests/placement/lone_coordinator.h"
#include "tests/placement/world.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

const Reason kFull{Filter::Memory, 2, 1, "is full"};

struct Unplaced : testing::Test {
    Unplaced() : name(name_with_rank(0, {kAnn, kBob, kCarol})) { (void)lone.meets(kAnn, "ann"); }

    // The next time that anybody is asked for bids; nothing if that is not soon.
    Effects next_round(Duration within = seconds{10}) {
        for (Duration waited{}; waited < within; waited += milliseconds{10}) {
            auto effects = lone.waits(milliseconds{10});
            if (!asked_of(effects).empty()) return effects;
        }
        return {};
    }

    // How many rounds there are, at most, if all who are asked decline so.
    int declined(Effects asked, const Reason& reason, int most = 30) {
        int rounds = 0;
        for (; rounds < most && !asked_of(asked).empty(); ++rounds) {
            for (const NodeId& node : asked_of(asked)) {
                (void)lone.declines(node, asked, reason);
            }
            asked = next_round();
        }
        return rounds;
    }

    void rests() { EXPECT_LT(declined(lone.learns(job(1, 1, name)), kFull), 15); }

    std::string name;
    LoneCoordinator lone;
};

TEST_F(Unplaced, AreNotAskedForOnceAllHaveDeclined) {
    rests();
    EXPECT_TRUE(next_round(seconds{40}).empty());
    EXPECT_EQ(lone.machine().sentence(name).substr(0, 17), "1 of 1 not placed");
    EXPECT_FALSE(next_round(minutes{3}).empty()) << "nobody may have told";
}

TEST_F(Unplaced, AreAskedForAsLongAsOnlyTimeCanHelp) {
    const Reason passes{Filter::Disk, 0, 0, "its disk refused a write a moment ago"};
    EXPECT_EQ(declined(lone.learns(job(1, 1, name)), passes), 30);
}

TEST_F(Unplaced, AreOfferedToWhoeverComes) {
    rests();
    EXPECT_EQ(asked_of(lone.meets(kBob, "bob")), std::vector{kBob});
}

TEST_F(Unplaced, AreOfferedToWhereSomethingEnded) {
    const auto other = job(1, 1, "other");
    (void)lone.sees(kAnn, claim_of(other, 0, 1));
    rests();
    EXPECT_TRUE(asked_of(lone.sees(kAnn, claim_of(other, 0, 1, ClaimState::Draining))).empty());
    EXPECT_EQ(asked_of(lone.sees_no_more(kAnn, {"other", 0}, 1)), std::vector{kAnn});
}

TEST_F(Unplaced, AreNotOfferedToWhoCannotHaveThem) {
    auto large = job(1, 1, name);
    large.container.need = {8000, kGiB};
    EXPECT_LT(declined(lone.learns(large), kFull), 15);
    EXPECT_TRUE(asked_of(lone.meets(kBob, "bob")).empty());
    (void)lone.waits(milliseconds{1});
    EXPECT_EQ(asked_of(lone.meets(kCarol, facts_of("carol", {8000, kGiB}))), std::vector{kCarol});
}

TEST_F(Unplaced, AreExplainedAnewWhenANodeReturns) {
    auto large = job(1, 1, name);
    large.container.need = {8000, kGiB};
    (void)lone.meets(kBob, "bob");
    (void)lone.stands(kBob, Standing::Dead);
    (void)lone.waits(seconds{10});
    EXPECT_LT(declined(lone.learns(large), kFull), 15);
    EXPECT_NE(lone.machine().sentence(name).find("dead"), std::string::npos);
    (void)declined(lone.stands(kBob, Standing::Alive), kFull);
    EXPECT_EQ(lone.machine().sentence(name).find("dead"), std::string::npos);
}

TEST_F(Unplaced, AreAskedForAnewWhenTheyChange) {
    rests();
    EXPECT_EQ(asked_of(lone.learns(job(2, 1, name), 2)), (std::vector{kAnn, kSelf}));
}

// What one more job costs, by what is looked at for it.
std::uint64_t looks_for_one_more(std::uint32_t jobs) {
    World world{1, {10'000, 64 * kGiB}};
    const auto submit = [&](std::uint32_t number) {
        auto small = job(1, 1, "job-" + std::to_string(number));
        small.container.need = {1, 1U << 20U};
        world.submits(small);
    };
    for (std::uint32_t number = 0; number < jobs; ++number) {
        submit(number);
    }
    world.runs(minutes{1});
    const auto before = world[0].looks();
    submit(jobs);
    world.runs(minutes{1});
    EXPECT_EQ(world.containers(0).size(), jobs + 1);
    return world[0].looks() - before;
}

TEST(Work, OfASubmissionIsTheSameBesideManyJobs) {
    const auto few = looks_for_one_more(10);
    EXPECT_GT(few, 0U);
    EXPECT_EQ(looks_for_one_more(1'000), few);
}

}  // namespace
}  // namespace shoal::placement
