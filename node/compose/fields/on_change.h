// Reads `x-shoal.on_change`: a signal, or a map of `signal` and `check`.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/on_change.h"

namespace shoal::compose {

[[nodiscard]] job::OnChange read_on_change(const Value& value, Problems& problems);

}  // namespace shoal::compose
