// The part of the API about volumes: which there are, who has them, a folder of the host as one,
// and removing one.
#pragma once

#include "node/host/router/call.h"

#include <optional>
#include <string>

namespace shoal::host {

// Reads "shop_data.0".
[[nodiscard]] std::optional<job::VolumeId> parse_volume_name(const std::string& name);

void list_volumes(const Call& call);
void link_volume(const Call& call);
void delete_volume(const Call& call);

void move_volume(const Call& call);
void cancel_volume_move(const Call& call);
void sync_volume(const Call& call);
void use_volume_copy(const Call& call);
void delete_volume_copy(const Call& call);

}  // namespace shoal::host
