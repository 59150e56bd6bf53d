// `x-shoal.standby` and `x-shoal.backup`. A volume's setting overrides that of a service, which
// overrides that of the file.
#pragma once

#include "node/compose/service.h"

#include <vector>

namespace shoal::compose {

// The service's mounts must have their final names. A host directory is excluded by its path.
void read_protection(const Value& root, const Value& keys, Service& service, Problems& problems,
                     std::vector<Problem>& remarks);

}  // namespace shoal::compose
