// The part of the API about earlier releases: their list, their differences, and rollbacks.
#pragma once

#include "node/api/endpoints/release_writes.h"
#include "node/api/endpoints/releases.h"
#include "node/base/result.h"
#include "node/host/router/typed_call.h"
#include "node/job/release.h"

namespace shoal::host {

// Reads the parameters `release`, `user` and `message` of a write.
[[nodiscard]] Result<job::ReleaseInfo> requested_release(const Call& call,
                                                         const WriteOptions& options);

void list_releases(const CallOf<api::kListReleases>& call);
void diff_releases(const CallOf<api::kDiffReleases>& call);
void show_rollback(const CallOf<api::kShowRollback>& call);
void roll_back(const CallOf<api::kRollBack>& call);

}  // namespace shoal::host
