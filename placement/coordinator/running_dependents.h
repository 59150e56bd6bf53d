// A replica is not replaced for a drain or a release while a hook or a batch depends on it.
#pragma once

#include "placement/model/view.h"
#include "placement/rules/rollout.h"

#include <string>

namespace shoal::placement {

inline constexpr Duration kDependentsCheckEvery = std::chrono::milliseconds{500};

// The coordinator's look at a job whose replicas are due to be replaced.
struct Replacing {
    const job::Spec& spec;
    bool is_held = false;  // see RolloutRules
    Instant now{};
    Instant& waits_since;  // when the job's template first had to wait; kNever if it has not
};

// The dependent for which the replacement waits; empty if there is none.
[[nodiscard]] std::string awaited_dependent(const View& view, const Replacing& job, const Due& due);

}  // namespace shoal::placement
