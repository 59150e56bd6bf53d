// A job that says what not every node of the cluster understands.
#pragma once

#include "node/host/daemon/sight.h"
#include "node/host/http/message.h"
#include "node/job/spec.h"

#include <optional>
#include <string>

namespace shoal::host {

// The version that a node runs. The program of release 0.2.0 calls itself 0.1.0, but has a higher
// level.
[[nodiscard]] std::string version_of(const placement::NodeFacts& facts);

// Refuses it and names the node to upgrade: that node would run the job as if nothing were said.
[[nodiscard]] std::optional<http::Response> refuse_newer(const Sight& sight, const job::Spec& spec);

}  // namespace shoal::host
