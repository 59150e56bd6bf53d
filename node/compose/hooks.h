// The lifecycle hooks of a service: `pre_start`, `post_start`, `pre_stop` and `x-shoal.verify`.
#pragma once

#include "node/compose/service.h"

namespace shoal::compose {

// Reads the hooks into `out`, whose other keys must have been read already.
void read_hooks(const Value& keys, const Surroundings& around, Service& out, Problems& problems);

}  // namespace shoal::compose
