// What the API and the status say about the copies, the move and the backup of a volume.
#pragma once

#include "node/api/endpoints/volumes.h"
#include "node/api/warning.h"
#include "node/host/core/member.h"
#include "placement/model/copy_records.h"

#include <string>
#include <vector>

namespace shoal::host {

// The fields `standbys`, `kept`, `tasks`, `replicas`, `group`, `move` and `backup`.
void add_volume_copies(const Member& member, const job::VolumeId& id, api::Volume& out);

// What the copy was before: "volume", "standby", or "found" for data that had no record.
[[nodiscard]] std::string kept_copy_origin(const placement::CopyRecord& copy);

// Each begins with "volume NAME.INDEX: ", by which router/response_filter.cpp finds its project.
[[nodiscard]] api::Warnings volume_copy_warnings(const Member& member);

}  // namespace shoal::host
