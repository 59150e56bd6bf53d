#include "cli/deploy/older_nodes.h"

#include "node/base/level.h"

#include <algorithm>

namespace shoal::cli {

Outcome<void> adapt_to_older_nodes(Context& context, compose::Project& project) {
    const auto turns_off_inheritance = [](const job::Route& route) {
        return route.auth_off || route.allow_off;
    };
    const auto has_exception = [&](const compose::Service& service) {
        return !service.separate_volumes.empty() || service.job.backup.disabled ||
               std::ranges::any_of(service.job.routes, turns_off_inheritance);
    };
    if (std::ranges::none_of(project.services, has_exception)) return {};
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    const auto is_older = [](const ClusterNode& node) {
        return node.counts_for_level && node.level < kLevel;
    };
    if (std::ranges::none_of(*nodes, is_older)) return {};
    // The routes that an older node accepts inherit nothing on any gateway.
    const bool asks_older_node = std::ranges::any_of(
        *nodes, [&](const ClusterNode& node) { return node.self && is_older(node); });
    for (auto& service : project.services) {
        service.separate_volumes.clear();
        service.job.backup.disabled = false;
        for (job::Route& route : service.job.routes) {
            if (asks_older_node) route.auth_off = route.allow_off = false;
        }
    }
    return {};
}

}  // namespace shoal::cli
