// The part of the API about volumes: which there are, who has them, a folder of the host as one,
// and removing one.
#pragma once

#include "node/api/endpoints/volume_copies.h"
#include "node/api/endpoints/volumes.h"
#include "node/host/router/typed_call.h"

#include <optional>
#include <string>

namespace shoal::host {

// Reads "shop_data.0".
[[nodiscard]] std::optional<job::VolumeId> parse_volume_name(const std::string& name);

void list_volumes(const CallOf<api::kListVolumes>& call);
void link_volume(const CallOf<api::kLinkVolume>& call);
void delete_volume(const CallOf<api::kDeleteVolume>& call);

void move_volume(const CallOf<api::kMoveVolume>& call);
void cancel_volume_move(const CallOf<api::kCancelVolumeMove>& call);
void sync_volume(const CallOf<api::kSyncVolume>& call);
void use_volume_copy(const CallOf<api::kUseVolumeCopy>& call);
void delete_volume_copy(const CallOf<api::kDeleteVolumeCopy>& call);

}  // namespace shoal::host
