// What a job mounts into its container, as the runtime spec says it.
#pragma once

#include "node/runtime/oci/spec.h"

#include <nlohmann/json.hpp>

namespace shoal::host::oci {

// A mount replaces an earlier one with the same target.
void add_mounts(nlohmann::json& mounts, const SpecWish& wish);

}  // namespace shoal::host::oci
