// A service's `healthcheck`.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/health.h"

namespace shoal::compose {

job::HealthCheck read_health(const Value& value, Problems& problems);

}  // namespace shoal::compose
