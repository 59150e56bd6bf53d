// Keeps a deploy token from taking room with a priority above its limit.
#pragma once

#include "node/access/grant.h"
#include "placement/model/view.h"

namespace shoal::access {

// A part of check_job(). A job whose own or inherited priority is above the limit must be stored
// with that priority already. It can neither grow, nor pass its priority on to further jobs.
[[nodiscard]] Result<void> check_priority(const Grant& grant, const placement::View& view,
                                          const job::Spec& spec);

}  // namespace shoal::access
