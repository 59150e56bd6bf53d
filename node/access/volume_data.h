// Decides who may use the earlier data of a volume: its kept copies, its backups and the trash.
#pragma once

#include "node/access/ownership.h"
#include "placement/model/copy_types.h"

#include <string>
#include <vector>

namespace shoal::access {

// Whether the volume or host directory belongs only to projects for which the caller deploys.
[[nodiscard]] bool is_team_volume(const Grant& grant, const Inventory& inventory,
                                  const std::string& volume);

// Whether the caller may remove the copy or make it current. Standbys are for administrators.
[[nodiscard]] Result<void> check_copy(const Grant& grant, const Inventory& inventory,
                                      placement::CopyId id);

// Whether the caller may restore the data of one volume into another. The names have no index.
[[nodiscard]] Result<void> check_restore(const Grant& grant, const Inventory& inventory,
                                         const std::string& source, const std::string& target);

// The times that identify the data whose backups belong to whoever has the volume now: its present
// data, its copies, and what takeovers have replaced with a standby of the same data.
[[nodiscard]] std::vector<WallTime> own_lineages(const placement::View& view,
                                                 const job::VolumeId& id);

// Returns the project that gets a new volume with the data of `source`: the one that has the
// source, if the target is named after it. Otherwise it returns an empty string.
[[nodiscard]] std::string owner_of_restored(const Inventory& inventory, const std::string& source,
                                            const std::string& target);

}  // namespace shoal::access
