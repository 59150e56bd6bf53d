// Limits a deploy token to restoring its own data into a new volume.
#pragma once

#include "node/host/features/backups/actions.h"

namespace shoal::host::backup {

// The names in `body` have not been validated.
[[nodiscard]] Result<void> check_team_restore(const ClusterView& cluster,
                                              const access::Grant& grant,
                                              const api::BackupRequest& body);

// Returns the task with the ID of a backup that its caller may read. It blocks.
[[nodiscard]] Result<Task> choose_team_backup(Task task, const VolumeId& volume);

// Gives the new volume to the project of its source, if it is named after that project. It blocks.
[[nodiscard]] Result<void> record_restored_owner(Worker& worker, const VolumeId& source,
                                                 const VolumeId& target);

}  // namespace shoal::host::backup
