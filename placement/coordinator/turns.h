// The members of an image group that hold data are updated one at a time. Each waits for those that
// are changing, and for those with a lower name that could begin. The order of names lets different
// coordinators agree without a message.
#pragma once

#include "placement/model/view.h"

#include <string>

namespace shoal::placement {

// The member that the job's update waits for, with the reason. It is empty if there is none.
[[nodiscard]] std::string awaited_partner(const View& view, const job::Spec& spec);

// The same, but only if the job's release has failed on that member. The job is then held: even
// after a crash, it keeps its last good version.
[[nodiscard]] std::string failed_partner(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
