#include "node/host/core/required_level.h"

#include "node/host/core/node_names.h"
#include "placement/model/level.h"

namespace shoal::host {

OperationResult<void> require_level(const ClusterView& cluster, Instant now, std::uint32_t level,
                                    const std::string& lack) {
    const auto common = placement::common_level(cluster.view(), now);
    if (!common.held_by || common.level >= level) return {};
    const auto name = display_name(cluster, *common.held_by);
    return reject(Errc::Conflict, "node " + name + " runs an older shoal, which " + lack,
                  "upgrade " + name + " first");
}

}  // namespace shoal::host
