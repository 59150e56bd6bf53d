// The GPUs a service wants, by either key that asks for them.
#pragma once

#include "node/compose/yaml/reading.h"

#include <string>
#include <vector>

namespace shoal::compose {

// "nvidia.com/gpu=all" and its like, as a job's `devices` have them.
[[nodiscard]] std::vector<std::string> read_gpus(const Value& service, Problems& problems);

}  // namespace shoal::compose
