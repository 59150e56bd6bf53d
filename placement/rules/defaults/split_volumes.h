// Replicas do not share a volume unless its mount says so. Under Docker Compose they do, so a job
// must say which it means before its data is split.
#pragma once

#include "placement/model/view.h"

#include <string>
#include <vector>

namespace shoal::placement {

// Returns the named volumes of which the write of this job would give a further replica an empty
// one of its own, without the job saying so. Replicas that the stored job has already, and volumes
// that exist already, need no consent.
[[nodiscard]] std::vector<std::string> unasked_splits(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
