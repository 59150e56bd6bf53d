#include "node/host/features/nodes/waiting_deletions.h"

#include "node/host/core/node_names.h"
#include "placement/controllers/removal.h"

#include <fmt/format.h>

namespace shoal::host {

// Every token sees the warning, so it names no job or volume.
api::Warnings deletion_warnings(const Sight& sight, WallTime wall) {
    constexpr std::size_t kNodesNamed = 3;
    const auto& view = sight.cluster.view();
    api::Warnings out;
    if (placement::deletion_allowed_at(view) != kNever) return out;
    const auto due = placement::count_due_deletions(view, sight.now, wall);
    std::vector<std::string> parts;
    const auto add = [&](std::size_t count, const char* noun) {
        if (count != 0) parts.push_back(fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s"));
    };
    add(due.expired_jobs, "expired job");
    add(due.expired_volumes, "expired volume");
    add(due.finished_jobs, "finished job");
    for (const auto& [node, peer] : view.peers) {
        if (parts.empty() || out.size() == kNodesNamed) break;
        if (peer.standing == Standing::Left || present(peer.standing)) continue;
        out.push_back({"waiting-deletions",
                       fmt::format("deletions wait for {0}, which is {1}: {2}; bring it back or, "
                                   "if it is gone for good, run 'shoal node forget {0}'",
                                   display_name(sight.cluster, node), to_string(peer.standing),
                                   fmt::join(parts, ", "))});
    }
    return out;
}

}  // namespace shoal::host
