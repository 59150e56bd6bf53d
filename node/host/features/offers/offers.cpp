#include "node/host/features/offers/offers.h"

#include "node/api/quantities.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/features/jobs/queue_views.h"
#include "node/host/features/offers/offered_room.h"
#include "node/host/router/answers.h"
#include "placement/model/room.h"
#include "placement/rules/cordon.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/room/queued_work.h"
#include "placement/rules/room/room_holds.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::host::offers {
namespace {

// After this time, a waiting line may let tasks pass, so only it can tell whether room is kept.
constexpr std::chrono::milliseconds kRoomKeptFor = std::chrono::minutes{10};

// The room that nodes keep for takeovers, moves and queued services, as far as the view shows it.
RoomByNode room_kept_for_others(const ClusterView& cluster, Instant now, WallTime wall) {
    const auto& view = cluster.view();
    RoomByNode out;
    const auto keep = [&](const NodeId& node, const job::Spec& spec) {
        out[node] = placement::sum_of(out[node], placement::reserved(spec));
    };
    for (const auto& group : placement::arriving_groups(view, now)) {
        for (const auto& replica : placement::expected_replicas(view, group.volumes)) {
            if (!placement::runs_on(view, group.node, replica)) keep(group.node, *replica.spec);
        }
    }
    placement::QueuedWork work{view, now};
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec || placement::work_class(*known.spec) == placement::WorkClass::Batch)
            continue;
        const auto queued = work.of(*known.spec);
        if (queued.count == 0 ||
            wall.ms - unplaced_since(cluster, *known.spec, now, wall).ms >= kRoomKeptFor.count()) {
            continue;
        }
        for (const NodeId& node : queued.nodes) {
            keep(node, *known.spec);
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

std::string obstacle(const ClusterView& cluster, Instant now, const NodeId& node,
                     job::Resources need) {
    return obstacle_with(cluster, node, need, offered_room(cluster.view(), now, need)[node]);
}

void list(const CallOf<api::kListOffers>& call) {
    const auto need = call.read_query().and_then(requested_need);
    if (!need) return call.respond(error(need.error()));
    const auto& cluster = call.member().cluster();
    const auto now = call.clock().now();
    const auto kept = room_kept_for_others(cluster, now, call.clock().wall());
    std::vector<api::Offer> out;
    for (const auto& [node, left] : offered_room(cluster.view(), now, *need, kept)) {
        if (standing_of(cluster, node) != Standing::Alive) continue;
        if (!obstacle_with(cluster, node, *need, left).empty()) continue;
        const auto& facts = cluster.view().facts.at(node);
        out.push_back({facts.name, facts.zone, facts.labels, view_resources(left)});
    }
    std::ranges::sort(out, {}, &api::Offer::node);
    call.reply(std::move(out));
}

}  // namespace shoal::host::offers
