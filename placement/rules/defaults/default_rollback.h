// A failed release is rolled back although nobody has asked for that, unless going back could do
// harm. The accepting node decides this once and stores it, so that an upgrade of shoal undoes no
// release that is paused.
#pragma once

#include "node/base/time.h"
#include "placement/model/view.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::placement {

// Whether all members understand such a rollback.
[[nodiscard]] bool knows_default_rollback(const View& view, Instant now);

// Whether `next` has another image than `earlier`, and writes to data that `earlier` would open
// again. The new image may convert those files.
[[nodiscard]] bool may_convert_data(const job::Template& earlier, const job::Template& next);

// For the write of a single job that has its `before`.
[[nodiscard]] bool job_rolls_back_by_default(const job::Spec& spec);

// Whether a failure of its project's release leaves this job paused instead of restoring `earlier`.
[[nodiscard]] bool pauses_instead(const View& view, const job::Spec& earlier,
                                  const job::Spec& next);

struct ProposedRelease {
    std::vector<const job::Spec*> jobs{};
    std::vector<std::string> kept{};
};

// False if a job asks for a pause, if data passes from one job to another, if the release waits for
// an unchanged job that does not work, or if all of its jobs would pause anyway.
[[nodiscard]] bool project_rolls_back_by_default(const View& view, const ProposedRelease& release);

// Ten minutes, and the longest start period of a health check.
[[nodiscard]] std::uint32_t default_deadline_ms(const ProposedRelease& release);

}  // namespace shoal::placement
