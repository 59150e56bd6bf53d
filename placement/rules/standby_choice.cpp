#include "placement/rules/standby_choice.h"

#include "node/base/ascii.h"
#include "node/base/level.h"
#include "node/base/rendezvous.h"
#include "placement/model/image_group.h"
#include "placement/model/ledger.h"
#include "placement/model/room.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/cordon.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/ordered_start.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/room/kept_copies.h"

#include <algorithm>
#include <set>
#include <tuple>

namespace shoal::placement {
namespace {

constexpr Duration kStandbyAbsenceMax = std::chrono::hours{1};
constexpr Duration kEmptyStandbyAbsenceMax = std::chrono::minutes{1};
constexpr std::size_t kRefusingNodesShown = 8;

// How many pods of the StatefulSet each node runs; empty for other jobs.
std::map<NodeId, int> pods_by_node(const View& view, const std::string& job) {
    std::map<NodeId, int> out;
    const job::Spec* spec = view.spec(job);
    if (spec == nullptr || !has_numbered_members(*spec)) return out;
    for (const auto& [slot, claims] : view.claims_of_job(job)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state)) ++out[owner.first];
        }
    }
    return out;
}

// The replicas would not fit on these nodes without preemption, even after their tasks have ended.
std::set<NodeId> nodes_without_room(const View& view, const GroupRecord& group) {
    Resources need;
    for (const GroupReplica& replica : replicas_needing_room(view, ids_of(group.volumes))) {
        need = sum_of(need, reserved(*replica.spec));
    }
    const Occupancy occupancy{view};
    std::set<NodeId> out;
    for (const auto& [node, facts] : view.facts) {
        if (occupancy.lasting_load(node, need) > kFullLoad) out.insert(node);
    }
    return out;
}

// Some programs' files depend on the architecture. Members of a
// clustered application stay apart even at the price of a full copy, except during a shutdown,
// which has a deadline. Then come nodes with a copy, those whose disks are not full of kept
// copies, those in another zone, and those that are not `full`.
std::vector<NodeId> rank_nodes(const View& view, const NodeId& holder, const GroupRecord& group,
                               const std::set<NodeId>& full) {
    const auto own = view.facts.find(holder);
    const bool is_known = own != view.facts.end();
    const auto key = to_string(group.volumes.front().id);
    const auto users = jobs_mounting(view, ids_of(group.volumes));
    const std::string user = users.empty() ? "" : users.front()->name;
    const bool has_time = is_known && own->second.availability.departure == Departure::None;
    const bool has_role = !role_in_group(user).empty();
    GroupCounts members{view};
    members.add_group_of(user);
    auto pods = pods_by_node(view, user);
    std::vector<
        std::tuple<bool, int, bool, bool, bool, bool, bool, Crowding, std::uint64_t, NodeId>>
        ranked;
    for (const auto& [node, facts] : view.facts) {
        if (node == holder || has_departed(view, node)) continue;
        const bool shares_zone = is_known && own->second.zone == facts.zone;
        const bool is_foreign = is_known && own->second.architecture != facts.architecture;
        const bool lacks_copy = !has_ready_copy(view, group, node);
        const Crowding crowding = members.crowding(node, user);
        const int peers = pods[node] + (has_role ? crowding.of_role : 0);
        ranked.emplace_back(is_foreign && lacks_copy, has_time ? peers : 0, lacks_copy, is_foreign,
                            is_crowded_by_kept_copies(view, node, nullptr), shares_zone,
                            full.contains(node), crowding, rendezvous_score(key, node), node);
    }
    std::sort(ranked.begin(), ranked.end());
    std::vector<NodeId> out(ranked.size());
    std::ranges::transform(ranked, out.begin(), [](auto& item) { return std::get<NodeId>(item); });
    return out;
}

}  // namespace

std::vector<NodeId> rank_copy_nodes(const View& view, const NodeId& holder,
                                    const GroupRecord& group) {
    return rank_nodes(view, holder, group, {});
}

Result<NodeId> first_without(const View& view, const std::vector<NodeId>& nodes,
                             const std::function<std::string(const NodeId&)>& obstacle) {
    std::vector<std::string> reasons;
    for (const NodeId& node : nodes) {
        const std::string reason = obstacle(node);
        if (reason.empty()) return node;
        if (reasons.size() == kRefusingNodesShown) continue;
        reasons.push_back(view.name_of(node).append(" ").append(reason));
    }
    std::sort(reasons.begin(), reasons.end());
    return fail(Errc::Refused,
                reasons.empty() ? "there is no other node" : shoal::join(reasons, "; "));
}

namespace {

std::string standby_obstacle(const View& view, const GroupRecord& group, const NodeId& node) {
    auto unfit = unfit_for_group(view, node, ids_of(group.volumes));
    if (!unfit.empty()) return unfit;
    if (!view.is_present(node)) return "is not reachable";
    const NodeFacts& facts = view.facts.at(node);
    if (!facts.availability.is_open()) return closed_reason(facts);
    return is_standby_of(group, node) ? "is a standby already" : "";
}

Result<NodeId> next_standby(const View& view, const GroupRecord& group) {
    const auto first = [&](const std::set<NodeId>& full) {
        return first_without(
            view, rank_nodes(view, view.self, group, full),
            [&](const NodeId& node) { return standby_obstacle(view, group, node); });
    };
    // A shortage is checked at every step, so room is counted only if some node qualifies.
    return first({}).and_then(
        [&](const NodeId&) { return first(nodes_without_room(view, group)); });
}

bool remains_standby(const View& view, Instant now, const GroupRecord& group, const NodeId& node) {
    // The level alone ends no standby, because its node may be in the middle of an upgrade.
    const bool is_outdated = view.is_below(node, kSupportedLevel) && !view.has_left(node);
    if (!is_outdated && !unfit_for_group(view, node, ids_of(group.volumes)).empty()) return false;
    if (view.facts.at(node).availability.mode == NodeMode::Drained) return false;
    const Duration limit =
        has_ready_copy(view, group, node) ? kStandbyAbsenceMax : kEmptyStandbyAbsenceMax;
    if (view.is_present(node)) return true;
    const PeerView& peer = view.peers.at(node);
    return !peer.revoked && now - peer.steady_since < limit;
}

void add_standby(const NodeId& node, GroupRecord& group, std::vector<NodeId>& good) {
    good.push_back(node);
    group.standbys.push_back(node);
    ++group.round;  // An earlier record, which lacks the node, must not release its copy.
}

// A standby whose disk is full of kept copies gets a successor, and then no longer counts as good.
// The successor has less kept data, so the standby cannot move back and forth.
void relieve_crowded_standby(const View& view, GroupRecord& group, std::vector<NodeId>& good) {
    const auto found = std::ranges::find_if(good, [&](const NodeId& node) {
        return is_crowded_by_kept_copies(view, node, copy_index(view).standby_at(node, group));
    });
    if (found == good.end()) return;
    const NodeId crowded = *found;
    if (good.size() == group.options.copies) {
        const auto nodes = rank_copy_nodes(view, view.self, group);
        const auto successor = std::ranges::find_if(nodes, [&](const NodeId& node) {
            return standby_obstacle(view, group, node).empty() &&
                   view.facts.at(node).disk_warning.empty() &&
                   kept_bytes_on(view, node) < kept_bytes_on(view, crowded);
        });
        if (successor == nodes.end()) return;
        add_standby(*successor, group, good);
    }
    std::erase(good, crowded);
}

}  // namespace

void choose_standbys(const View& view, Instant now, const std::optional<NodeId>& retained,
                     GroupRecord& group) {
    std::erase_if(group.standbys, [&](const NodeId& node) { return has_departed(view, node); });
    std::vector<NodeId> good = group.standbys;
    std::erase_if(good,
                  [&](const NodeId& node) { return !remains_standby(view, now, group, node); });
    group.shortage.clear();
    while (good.size() < group.options.copies) {
        const auto next = next_standby(view, group);
        if (!next) {
            group.shortage = next.error().detail;
            return;
        }
        add_standby(*next, group, good);
    }
    relieve_crowded_standby(view, group, good);
    std::erase_if(good, [&](const NodeId& node) {
        const CopyRecord* copy = copy_index(view).standby_at(node, group);
        return copy == nullptr || copy->round != group.round || !view.is_present(node);
    });
    if (good.size() < group.options.copies) return;
    good.resize(group.options.copies);
    std::erase_if(group.standbys, [&](const NodeId& node) {
        return node != retained && std::find(good.begin(), good.end(), node) == good.end();
    });
}

}  // namespace shoal::placement
