// Validates a request for backups, and runs it on a disk thread.
#pragma once

#include "node/host/features/backups/actions.h"

#include <memory>
#include <string>

namespace shoal::host::backup {

// `action` is the last part of the route. The task has no worker yet.
[[nodiscard]] Result<Task> parse_task(const Member& member, const Caller& caller,
                                      const std::string& action, const api::BackupRequest& body);

// `action` may also be "tidy" or "export". `done` is not called if the member goes away first.
void run_task(const Member& member, const std::string& action, Task task, Reply<json> done);

}  // namespace shoal::host::backup
