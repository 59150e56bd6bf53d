// Runs of scheduled jobs and chains under faults (S85 to S89, L34, L35).
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

enum class ScheduleStory : std::uint8_t {
    AgentKills,      // 200 ticks
    HostKills,       // 60 ticks
    Partitions,      // 60 ticks
    KeptPartitions,  // of a job with `on_partition: keep`
    ClocksGoBack,    // a local time occurs twice
};

[[nodiscard]] std::optional<Violation> run_schedules(ScheduleStory story, std::uint64_t seed);

template <ScheduleStory Story>
[[nodiscard]] std::optional<Violation> run_schedule_story(std::uint64_t seed) {
    return run_schedules(Story, seed);
}

}  // namespace shoal::chaos
