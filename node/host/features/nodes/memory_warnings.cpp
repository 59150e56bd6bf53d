#include "node/host/features/nodes/memory_warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace shoal::host {
namespace {

bool has_memory_settings(const job::Template& pod) {
    const auto has_own = [](const auto& container) {
        return container.need.memory_bytes != 0 || container.reservation.memory_bytes != 0;
    };
    return has_own(pod) || std::ranges::any_of(pod.containers, has_own);
}

using JobsByNodeAndProject = std::map<std::pair<NodeId, std::string>, std::set<std::string>>;

JobsByNodeAndProject affected_jobs(const placement::View& view, const std::set<NodeId>& nodes) {
    JobsByNodeAndProject affected;
    for (const auto& [slot, claims] : view.claims) {
        const job::Spec* spec = view.spec(slot.job);
        if (spec == nullptr || !has_memory_settings(spec->container)) continue;
        const std::string project{job::project_of(slot.job)};
        for (const auto& [owner, claim] : claims) {
            if (nodes.contains(owner.first) && is_live(claim.state))
                affected[{owner.first, project.empty() ? slot.job : project}].insert(slot.job);
        }
    }
    return affected;
}

}  // namespace

api::Warnings memory_controller_warnings(const placement::View& view) {
    std::set<NodeId> nodes;
    for (const auto& [node, facts] : view.facts) {
        if (facts.lacks_memory_controller && view.is_present(node)) nodes.insert(node);
    }
    if (nodes.empty()) return {};
    api::Warnings out;
    for (const auto& [place, jobs] : affected_jobs(view, nodes)) {
        out.push_back({.kind = "memory-controller",
                       .text = fmt::format(
                           "node {} does not enforce the memory settings of {}, because its kernel "
                           "has no memory controller; add cgroup_enable=memory to its kernel "
                           "command line, and reboot it",
                           view.name_of(place.first), fmt::join(jobs, ", ")),
                       .job = *jobs.begin()});
    }
    return out;
}

}  // namespace shoal::host
