// The limits and reservations of a service, in all the ways that a file can say them.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/spec.h"

namespace shoal::compose {

// Sets `need` and `reservation`.
void read_resources(const Value& service, job::Template& container, Problems& problems);

}  // namespace shoal::compose
