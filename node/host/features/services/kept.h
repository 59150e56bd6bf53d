// Holds back the answer about a registered service until this node's disk has what was said of it.
// Before that no list shows it, and a crash would undo it.
#pragma once

#include "node/host/core/node.h"
#include "node/platform/http/connection.h"

#include <string>

namespace shoal::host {

// Gives `answer` once the service stands in this node's log as Leases has it, or has gone from it.
// Gives 503 if that takes too long. `node` must outlive the loop's run.
void answer_when_kept(Node& node, const std::string& id, http::Response answer,
                      http::Respond respond);

}  // namespace shoal::host
