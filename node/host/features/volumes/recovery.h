// The routes and warnings for volumes that are lost, replaced, left behind or deleted.
#pragma once

#include "node/api/warning.h"
#include "node/host/features/volumes/volume_routes.h"

#include <string>
#include <vector>

namespace shoal::host {

void accept_volume(const CallOf<api::kAcceptVolume>& call);
void restore_volume(const CallOf<api::kRestoreVolume>& call);
void list_deleted_volumes(const CallOf<api::kListDeletedVolumes>& call);

[[nodiscard]] api::Warnings volume_recovery_warnings(const Member& member);

}  // namespace shoal::host
