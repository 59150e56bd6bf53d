// Each node publishes a BackupRecord about its last export of the cluster state. The `time` of a
// failure is that of the last success which its node knew.
#pragma once

#include "placement/model/job_words.h"

namespace shoal::placement {

// The key names no volume, so older nodes ignore it.
inline constexpr const char* kStateBackupKey = "backup/state";

// CopyIndex::backups() has these records under an ID that no volume can have.
[[nodiscard]] inline VolumeId state_backup_id() {
    return {};
}

}  // namespace shoal::placement
