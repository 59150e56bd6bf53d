// A job that says what not every node of the cluster understands.
#pragma once

#include "node/api/warning.h"
#include "node/host/core/operation.h"
#include "node/host/core/sight.h"
#include "node/job/spec.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

// Refuses it and names the node to upgrade. A job that was accepted while that node was away can
// still be changed.
[[nodiscard]] std::optional<OperationError> refuse_newer(const Sight& sight, const job::Spec& spec);

// One warning for each present node that is too old for some jobs.
[[nodiscard]] api::Warnings upgrade_warnings(const Sight& sight);

}  // namespace shoal::host
