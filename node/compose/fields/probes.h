// `x-shoal.probes`: the readiness, liveness and startup probes of a service.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/probes.h"

#include <vector>

namespace shoal::compose {

std::vector<job::Probe> read_probes(const Value& value, Problems& problems);

// Returns the startup and the liveness probe that together act like the health check.
[[nodiscard]] std::vector<job::Probe> probes_like(const job::HealthCheck& health);

}  // namespace shoal::compose
