#include "node/host/features/offers/offers.h"

#include "node/api/quantities.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/router/answers.h"
#include "placement/rules/cordon.h"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::host::offers {
namespace {

std::map<NodeId, job::Resources> free_resources(const placement::View& view) {
    std::map<NodeId, job::Resources> out;
    for (const auto& [node, facts] : view.facts) {
        out[node] = facts.capacity;
    }
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            // A replica that is stopping still holds its room.
            if (!is_live(claim.state) && claim.state != placement::ClaimState::Draining) continue;
            auto& left = out[owner.first];
            left.cpu_milli -= std::min(left.cpu_milli, claim.need.cpu_milli);
            left.memory_bytes -= std::min(left.memory_bytes, claim.need.memory_bytes);
        }
    }
    return out;
}

std::string obstacle_with(const ClusterView& cluster, const NodeId& node, job::Resources need,
                          job::Resources left) {
    const auto& view = cluster.view();
    if (!view.is_present(node)) return "is " + std::string{to_string(standing_of(cluster, node))};
    if (!is_named(cluster, node)) return "has not reported its capacity yet";
    const auto& facts = view.facts.at(node);
    if (!facts.runtime) return "runs no containers";
    if (facts.draining) return "is leaving the cluster";
    if (!facts.availability.is_open()) return placement::closed_reason(facts);
    // A constraint can select a node only by its name.
    if (display_name(cluster, node) != facts.name) return "shares its name with another node";
    if (left.cpu_milli < need.cpu_milli) return "has too few free CPUs";
    if (left.memory_bytes < need.memory_bytes) return "has too little free memory";
    return {};
}

Result<job::Resources> requested_need(const api::OfferQuery& query) {
    auto need = job::kDefaultNeed;
    if (query.cpus) {
        const auto cpus = api::parse_cpus(*query.cpus);
        if (!cpus) return fail(Errc::Malformed, "cpus: expected a number of cores, such as 0.5");
        need.cpu_milli = *cpus;
    }
    if (query.memory) {
        const auto memory = api::parse_memory(*query.memory);
        if (!memory) return fail(Errc::Malformed, "memory: expected a size, such as 64MiB");
        need.memory_bytes = *memory;
    }
    return need;
}

}  // namespace

std::string obstacle(const ClusterView& cluster, const NodeId& node, job::Resources need) {
    return obstacle_with(cluster, node, need, free_resources(cluster.view())[node]);
}

void list(const CallOf<api::kListOffers>& call) {
    const auto need = call.read_query().and_then(requested_need);
    if (!need) return call.respond(error(need.error()));
    const auto& cluster = call.member().cluster();
    std::vector<api::Offer> out;
    for (const auto& [node, left] : free_resources(cluster.view())) {
        if (standing_of(cluster, node) != Standing::Alive) continue;
        if (!obstacle_with(cluster, node, *need, left).empty()) continue;
        const auto& facts = cluster.view().facts.at(node);
        out.push_back({facts.name, facts.zone, facts.labels, view_resources(left)});
    }
    std::ranges::sort(out, {}, &api::Offer::node);
    call.reply(std::move(out));
}

}  // namespace shoal::host::offers
