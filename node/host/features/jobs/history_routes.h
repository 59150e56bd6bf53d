// The part of the API about earlier releases: their list, their differences, and rollbacks.
#pragma once

#include "node/base/result.h"
#include "node/host/router/call.h"
#include "node/job/release.h"

namespace shoal::host {

// Reads the parameters `release`, `user` and `message` of a write.
[[nodiscard]] Result<job::ReleaseInfo> requested_release(const Call& call,
                                                         const WriteOptions& options);

void list_releases(const Call& call);
void diff_releases(const Call& call);
void show_rollback(const Call& call);
void roll_back(const Call& call);

}  // namespace shoal::host
