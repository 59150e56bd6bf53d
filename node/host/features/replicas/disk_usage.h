// The free space of this node's disks.
#pragma once

#include "node/host/core/member.h"

#include <functional>
#include <nlohmann/json.hpp>

namespace shoal::host {

// Lists the file systems of volumes and of images. The list is empty if a disk hangs.
void measure_disks(Member& member, std::function<void(nlohmann::json)> done);

}  // namespace shoal::host
