// The routes and warnings for volumes that are lost, replaced, left behind or deleted.
#pragma once

#include "node/api/warning.h"
#include "node/host/features/volumes/volume_routes.h"

#include <string>
#include <vector>

namespace shoal::host {

void accept_volume(const Call& call);
void restore_volume(const Call& call);
void list_deleted_volumes(const Call& call);

[[nodiscard]] api::Warnings volume_recovery_warnings(const Member& member);

}  // namespace shoal::host
