#include "cli/deploy/older_nodes.h"

#include "node/base/level.h"

#include <algorithm>

namespace shoal::cli {

Outcome<void> adapt_to_older_nodes(Context& context, compose::Project& project) {
    const auto has_exception = [](const compose::Service& service) {
        return !service.separate_volumes.empty() || service.job.backup.disabled;
    };
    if (std::ranges::none_of(project.services, has_exception)) return {};
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    const auto is_older = [](const ClusterNode& node) {
        return node.counts_for_level && node.level < kLevel;
    };
    if (std::ranges::none_of(*nodes, is_older)) return {};
    for (auto& service : project.services) {
        service.separate_volumes.clear();
        service.job.backup.disabled = false;
    }
    return {};
}

}  // namespace shoal::cli
