// GET /v1/logs/NAME: what the containers of a job on this node have said.
#pragma once

#include "node/api/endpoints/logs.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

// Answers later, unless the node ends before.
void show_logs(const CallOf<api::kShowLogs>& call);

// Checks the parameters of a request for logs, except its cursor, and returns how long it may wait.
[[nodiscard]] Result<std::chrono::milliseconds> log_wait_of(http::Request request, WallTime now);

}  // namespace shoal::host
