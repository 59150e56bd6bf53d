// Whether the cluster backs up the volumes of jobs that do not ask for it. `backup init` turns that
// on. A target that an earlier release has set up keeps its meaning until `backup enable`.
#pragma once

#include "node/base/fields.h"

#include <string_view>
#include <tuple>

namespace shoal::placement {

// The shared map has this key, with any value, while the default is on.
inline constexpr std::string_view kBackupDefaultKey = "cluster/backup-default";

struct BackupDefaultChanged {
    bool is_on = false;
};

auto fields(Is<BackupDefaultChanged> auto& v) {
    return std::tie(v.is_on);
}

}  // namespace shoal::placement
