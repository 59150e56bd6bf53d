// The remarks in the response to a release about the room that its services need.
#pragma once

#include "node/api/endpoints/release_writes.h"
#include "node/host/features/jobs/release_operation.h"

namespace shoal::host::jobs {

// Call before the release is written. The remarks name only jobs that the caller may see.
[[nodiscard]] std::vector<api::RoomRemark> room_remarks(const Member& member,
                                                        const ReleaseRequest& request);

}  // namespace shoal::host::jobs
