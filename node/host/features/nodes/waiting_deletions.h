// The warning about automatic deletions that wait for absent members.
#pragma once

#include "node/api/warning.h"
#include "node/host/core/sight.h"

namespace shoal::host {

[[nodiscard]] api::Warnings deletion_warnings(const Sight& sight, WallTime wall);

}  // namespace shoal::host
