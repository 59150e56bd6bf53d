// A node that starts alone after a long time waits for a member before it catches up on runs.
#include "tests/agent/lone.h"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

struct OldState : testing::Test {
    OldState() {
        (void)lone.starts();
        auto nightly = job();
        nightly.restart = job::RestartPolicy::Never;
        nightly.schedule.push_back({.cron = "0 3 * * *"});
        (void)lone.submits(nightly);
        (void)lone.meets(kBob);
        (void)lone.meets(kBob);
        (void)lone.waits(seconds{3});
    }

    void boot_on_day(int day) {
        lone.sets_wall_ahead(std::chrono::days{day});
        lone.boots_again();
    }

    bool starts_a_run() { return has<StartContainer>(lone.waits(minutes{2})); }

    Lone lone;
};

TEST_F(OldState, ANodeCatchesUpAfterAFewDays) {
    boot_on_day(6);
    EXPECT_TRUE(starts_a_run());
}

TEST_F(OldState, AfterWeeksOnlyNewRunsStartEvenAfterAnotherRestart) {
    boot_on_day(42);
    EXPECT_FALSE(starts_a_run());
    boot_on_day(42);
    EXPECT_FALSE(starts_a_run());
    lone.sets_wall_ahead(std::chrono::days{43});
    EXPECT_TRUE(starts_a_run());
}

TEST_F(OldState, TheLastMemberCatchesUp) {
    boot_on_day(42);
    EXPECT_FALSE(starts_a_run());
    EXPECT_TRUE(has<StartContainer>(lone.meets(kBob, membership::Health::Left)) || starts_a_run());
}

}  // namespace
}  // namespace shoal::agent
