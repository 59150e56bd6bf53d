// Chooses the export that a restore reads, and the parts of it that are restored.
#pragma once

#include "node/host/features/backups/cluster_export.h"

#include <string>
#include <vector>

namespace shoal::host::backup {

[[nodiscard]] Result<Snapshot> choose_export(const Task& task, const std::vector<Snapshot>& known);

// Leaves what is named, and the volumes, secrets, files and images of those jobs. NotFound: the
// export lacks a name.
[[nodiscard]] Result<void> keep_selected(const Selection& selection, ClusterExport& state);

// The keys of the values and secrets that are named.
[[nodiscard]] Words selected_keys(const Selection& selection);

[[nodiscard]] bool mounts_volume(const job::Spec& spec, const VolumeId& id);

// The host directories in which the job may keep data, and which no backup contains.
[[nodiscard]] Words unsaved_binds(const job::Spec& spec);

// "secret NAME" for the key "secret/NAME".
[[nodiscard]] std::string describe_entry(const std::string& key);

}  // namespace shoal::host::backup
