// Finds the contents of secret files for a rollback. The history has none, but a stored job has
// those of its own version, of its previous one and of its last good one.
#pragma once

#include "placement/rules/release_record.h"

namespace shoal::placement {

// Gives `restored` the current contents, or with `as_released` those that `wanted` had.
// Conflict: a content is no longer kept.
[[nodiscard]] Result<void> fill_secrets(const View& view, const JobHistory& history,
                                        const ReleaseRecord& wanted, bool as_released,
                                        job::Spec& restored);

}  // namespace shoal::placement
