// Which containers the kernel kills first when their node runs out of memory.
#pragma once

#include "placement/model/view.h"

#include <cstdint>

namespace shoal::placement {

inline constexpr std::int32_t kUnreservedOomScore = 500;
inline constexpr std::int32_t kBatchOomScore = 900;

// Returns the oom_score_adj for the main container of `spec`: the one that the job states, or else
// a default. A default is never negative, because that would need a capability. It is not stored,
// so that it changes no template.
[[nodiscard]] std::int32_t oom_score(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
