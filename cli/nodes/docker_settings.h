// What `doctor` says about the registry settings of Docker's daemon, which shoal does not read.
#pragma once

#include "cli/nodes/checks.h"

#include <vector>

namespace shoal::cli {

// A warning for `registry-mirrors` and one for `insecure-registries`, if they name hosts that no
// hosts.toml of containerd names.
[[nodiscard]] std::vector<Check> docker_settings_checks(const MachineFacts& facts);

}  // namespace shoal::cli
