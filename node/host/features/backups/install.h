// Turns directories into volumes of this node, for a restore or an import.
#pragma once

#include "node/host/features/backups/worker.h"
#include "placement/model/copy_types.h"

namespace shoal::host::backup {

// Fails if one of the volumes has a holder, or another copy than that of the request.
[[nodiscard]] Result<void> check_vacant(const placement::View& view,
                                        const placement::CopyRequest& use);

// Moves `directory`, which has volumes/NAME.INDEX, into the new copy `use.copy`, and waits until
// that is current. Only `use.force` replaces existing volumes.
Result<void> install_volumes(Worker& worker, const std::string& directory,
                             placement::CopyRequest use);

}  // namespace shoal::host::backup
