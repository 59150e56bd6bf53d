// Scheduled jobs under faults, through whole agents.
#include "chaos/schedules.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

void expect_sound_schedules(ScheduleStory story, std::uint64_t seeds) {
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        const auto violation = run_schedules(story, seed);
        EXPECT_FALSE(violation) << seed << ": " << violation->invariant << ": " << violation->what;
    }
}

TEST(Schedules, NeitherLoseNorDoubleOneOf200TicksWhileAgentsAreKilled) {
    expect_sound_schedules(ScheduleStory::AgentKills, 2);
}

TEST(Schedules, RecordEachTickWhileHostsAreLostOrPartitioned) {
    expect_sound_schedules(ScheduleStory::HostKills, 3);
    expect_sound_schedules(ScheduleStory::Partitions, 3);
}

TEST(Schedules, RepeatNoTickInAPartitionWithKeep) {
    expect_sound_schedules(ScheduleStory::KeptPartitions, 3);
}

TEST(Schedules, RunOnceAtALocalTimeThatOccursTwice) {
    expect_sound_schedules(ScheduleStory::ClocksGoBack, 1);
}

}  // namespace
}  // namespace shoal::chaos
