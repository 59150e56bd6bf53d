// Decides what to record about a job's runs now: results, skipped and missed ticks, and new runs.
#pragma once

#include "placement/model/note.h"
#include "placement/model/view.h"

#include <cstdint>
#include <optional>

namespace shoal::placement {

// After an outage, this many ticks are recorded one by one. The oldest stands for all earlier ones.
inline constexpr int kPassedTicksRecorded = 15;

struct RunPlan {
    Note addition{};
    std::optional<std::int64_t> next_ms{};  // when time alone changes the plan; always after `now`
};

// `spec` is the job in force, which has a trigger. `note` may be newer than the note in the view.
[[nodiscard]] RunPlan plan_runs(const View& view, const job::Spec& spec, const Note& note,
                                WallTime now);

}  // namespace shoal::placement
