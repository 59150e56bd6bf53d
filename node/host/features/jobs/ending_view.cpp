#include "node/host/features/jobs/ending_view.h"

#include "node/host/core/node_names.h"
#include "node/host/sys/clock.h"

#include <string>
#include <utility>

namespace shoal::host {
namespace {

using placement::ClaimState;

// Its ports, memory and volumes are not free yet.
bool holds_something(ClaimState state) {
    return is_live(state) || state == ClaimState::Draining;
}

bool is_wanted(const job::Spec& spec, const placement::SlotId& slot) {
    if (job::has_trigger(spec)) return !job::is_suspended(spec);
    return spec.global || slot.index < spec.replicas;
}

}  // namespace

nlohmann::json view_ending(const ClusterView& cluster) {
    auto out = nlohmann::json::array();
    const auto& view = cluster.view();
    for (const auto& [slot, claims] : view.claims) {
        const auto job = view.jobs.find(slot.job);
        if (job == view.jobs.end()) continue;
        if (job->second.spec && is_wanted(*job->second.spec, slot)) continue;
        for (const auto& [owner, claim] : claims) {
            if (!holds_something(claim.state)) continue;
            const auto& node = owner.first;
            nlohmann::json one{{"job", slot.job},
                               {"index", slot.index},
                               {"node", display_name(cluster, node)},
                               {"standing", std::string{to_string(standing_of(cluster, node))}},
                               {"reachable", view.is_present(node)},
                               {"state", std::string{to_string(claim.state)}},
                               {"since", show_time(claim.since)},
                               {"detail", claim.detail}};
            if (slot.index >= job::kReplicasMax) one["of"] = one["node"];
            out.push_back(std::move(one));
        }
    }
    return out;
}

}  // namespace shoal::host
