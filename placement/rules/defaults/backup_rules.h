// Which volumes are backed up.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

// Whether the job has backups, because it asks for them or by the cluster's default.
[[nodiscard]] bool has_backups(const View& view, const job::Spec& spec);

// Whether the cluster's default would save this volume of the job, if that default were on.
[[nodiscard]] bool is_saved_by_default(const View& view, const job::Spec& spec, const VolumeId& id);

[[nodiscard]] bool wants_backup(const View& view, const job::Spec& spec, const VolumeId& id);

}  // namespace shoal::placement
