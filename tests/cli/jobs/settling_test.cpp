// When jobs count as settled, and when as beyond hope.
#include "cli/jobs/settling.h"

#include "tests/cli/job_story.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Stage = Settling::Stage;

class SettlingTest : public ::testing::Test {
protected:
    Stage after(milliseconds passed, const std::vector<SlotNow>& slots, int generation = 3) {
        now_ += passed;
        observe(job_now("web", slots, generation));
        return settling_.stage();
    }

    void observe(Json job) { settling_.observe(now_, {Job(std::move(job))}); }

    Settling settling_{{{"web", 3}}};
    milliseconds now_{1'000};
};

TEST_F(SettlingTest, AllHealthyForFiveSecondsIsSettled) {
    EXPECT_EQ(after(seconds{0}, {{.state = "starting"}, {.state = "healthy"}}), Stage::Going);
    EXPECT_EQ(after(seconds{1}, {{.state = "healthy"}, {.state = "healthy"}}), Stage::Steady);
    EXPECT_EQ(after(milliseconds{4'999}, {{.state = "healthy"}, {.state = "healthy"}}),
              Stage::Steady);
    EXPECT_EQ(after(milliseconds{1}, {{.state = "healthy"}, {.state = "healthy"}}), Stage::Settled);
}

TEST_F(SettlingTest, ARestartOrAnotherContainerStartsTheFiveSecondsAnew) {
    EXPECT_EQ(after(seconds{0}, {{.state = "healthy"}}), Stage::Steady);
    EXPECT_EQ(after(seconds{4}, {{.state = "healthy", .restarts = 1}}), Stage::Steady);
    EXPECT_EQ(after(seconds{4}, {{.state = "healthy", .restarts = 1}}), Stage::Steady);
    EXPECT_EQ(after(seconds{4}, {{.state = "healthy", .epoch = 2}}), Stage::Steady);
    EXPECT_EQ(after(seconds{4}, {{.state = "healthy", .epoch = 2}}), Stage::Steady);
    EXPECT_EQ(after(seconds{5}, {{.state = "healthy", .epoch = 2}}), Stage::Settled);
}

TEST_F(SettlingTest, AnOlderViewOrTooFewSlotsSayNothing) {
    EXPECT_EQ(after(seconds{0}, {{.state = "healthy"}}, 2), Stage::Going);
    EXPECT_EQ(after(seconds{9}, {{.state = "healthy"}}, 2), Stage::Going);
    auto job = job_now("web", {{.state = "healthy"}});
    job["replicas"] = 2U;
    now_ += seconds{20};
    observe(job);
    EXPECT_EQ(settling_.stage(), Stage::Going);
    observe(nullptr);
    EXPECT_EQ(settling_.stage(), Stage::Going);
}

TEST_F(SettlingTest, NothingToRunAndWhatIsDoneNeedNoWatching) {
    EXPECT_EQ(after(seconds{0}, {}), Stage::Settled);
    EXPECT_EQ(after(seconds{0}, {{.state = "complete"}}), Stage::Settled);
    EXPECT_EQ(after(seconds{0}, {{.state = "complete"}, {.state = "healthy"}}), Stage::Steady);
}

TEST_F(SettlingTest, FiveRestartsAreACrashLoop) {
    for (int restarts = 0; restarts < 5; ++restarts) {
        EXPECT_EQ(after(seconds{1}, {{.state = "backoff", .restarts = restarts}}), Stage::Going);
    }
    EXPECT_EQ(after(seconds{1}, {{.state = "backoff", .restarts = 5}}), Stage::Crashing);
    EXPECT_EQ(settling_.crashing(), "web.0");
}

TEST_F(SettlingTest, RestartsAddUpOverTheNodesASlotIsTriedOn) {
    EXPECT_EQ(after(seconds{1}, {{.state = "pending"}}), Stage::Going);
    EXPECT_EQ(after(seconds{1}, {{.state = "backoff", .epoch = 1, .restarts = 3}}), Stage::Going);
    EXPECT_EQ(after(seconds{1}, {{.state = "starting", .epoch = 2}}), Stage::Going);
    EXPECT_EQ(after(seconds{1}, {{.state = "backoff", .epoch = 2, .restarts = 2}}),
              Stage::Crashing);
}

TEST_F(SettlingTest, WhatCrashedBeforeWeLookedIsForgiven) {
    EXPECT_EQ(after(seconds{0}, {{.state = "healthy", .restarts = 40}}), Stage::Steady);
    EXPECT_EQ(after(seconds{2}, {{.state = "backoff", .restarts = 41}}), Stage::Going);
}

TEST_F(SettlingTest, ASlotGivenUpHasTwoSecondsToFindAnotherNode) {
    EXPECT_EQ(after(seconds{0}, {{.state = "failed", .epoch = 1}}), Stage::Going);
    EXPECT_EQ(after(seconds{1}, {{.state = "starting", .epoch = 2}}), Stage::Going);
    EXPECT_EQ(after(seconds{1}, {{.state = "failed", .epoch = 2}}), Stage::Going);
    EXPECT_EQ(after(seconds{2}, {{.state = "failed", .epoch = 2}}), Stage::Crashing);
}

TEST_F(SettlingTest, PendingCountsFromWhenTheSlotLostItsNode) {
    EXPECT_EQ(settling_.pending_since(), std::nullopt);
    (void)after(seconds{0}, {{.state = "pending"}, {.state = "healthy"}});
    (void)after(seconds{3}, {{.state = "pending"}, {.state = "pending"}});
    EXPECT_EQ(settling_.pending_since(), milliseconds{1'000});
    (void)after(seconds{3}, {{.state = "starting"}, {.state = "pending"}});
    EXPECT_EQ(settling_.pending_since(), milliseconds{4'000});
    (void)after(seconds{3}, {{.state = "starting"}});
    EXPECT_EQ(settling_.pending_since(), std::nullopt) << "a slot that is gone waits for nothing";
}

// What `up` waits for after a change: an old replica is well, and says nothing of the new one.
TEST(Ahead, AnOldReplicaStandsForItsSuccessor) {
    auto job = job_now("web", {{.state = "healthy"}, {.state = "healthy"}, {.state = "healthy"}});
    job["slots"][0]["outdated"] = true;
    job["slots"][0]["detail"] = "runs as the job was before it changed";
    job["slots"][1]["outdated"] = true;
    job["slots"][1]["successor"] = {{"state", "backoff"}, {"node", "b"}, {"restarts", 2U}};
    EXPECT_EQ(count_well(Job(job)), 1U);
    const auto ahead = looking_ahead(Job(job));
    EXPECT_EQ(count_well(ahead), 1U);
    EXPECT_EQ(ahead.slots[0].state, "outdated");
    EXPECT_EQ(ahead.slots[0].node, "a");
    EXPECT_EQ(ahead.slots[1].state, "backoff");
    EXPECT_EQ(ahead.slots[1].node, "b");
    EXPECT_EQ(api::write_json(api::JobSlot{ahead.slots[2]}),
              api::write_json(api::JobSlot{Job(job).slots[2]}));
    EXPECT_TRUE(looking_ahead({}).json.is_null()) << "a job nobody has told of yet";
}

TEST(Settled, IsWhatHasBeenAsWantedForAWhile) {
    const auto settled = [](const SlotNow& slot, std::int64_t seconds_later) {
        // All slots of a story are as they are since 09:59:50.
        return is_settled(Job(job_now("web", {{.state = "healthy"}, slot})),
                          WallTime{1'769'853'590'000 + seconds_later * 1'000});
    };
    EXPECT_TRUE(settled({.state = "healthy"}, 5));
    EXPECT_FALSE(settled({.state = "healthy"}, 4)) << "it may still fall over";
    EXPECT_FALSE(settled({.state = "starting"}, 60));
    EXPECT_FALSE(settled({.state = "pending"}, 60));
    auto job = job_now("web", {{.state = "healthy"}});
    const WallTime later{1'769'853'690'000};
    EXPECT_TRUE(is_settled(Job(job), later));
    job["replicas"] = 2U;
    EXPECT_FALSE(is_settled(Job(job), later)) << "a slot is not there yet";
    job["replicas"] = 1U;
    job["slots"][0]["outdated"] = true;
    EXPECT_FALSE(is_settled(Job(job), later));
}

// The clock of the machine that runs the command may differ from the cluster's.
TEST(Settled, IsWhatTheAgentReportsIfItDoes) {
    auto job = job_now("web", {{.state = "healthy"}});
    job["release"] = Json::parse(R"({"wanted": 1, "updated": 1, "healthy": 1, "steady": true})");
    EXPECT_TRUE(is_settled(Job(job), WallTime{}));
    job["release"]["steady"] = false;
    EXPECT_FALSE(is_settled(Job(job), WallTime{1'769'853'690'000}));
}

}  // namespace
}  // namespace shoal::cli
