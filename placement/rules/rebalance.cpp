#include "placement/rules/rebalance.h"

#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/model/image_group.h"
#include "placement/rules/cordon.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/pace.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// The plan is computed on the agent's loop, so its size is bounded.
constexpr std::size_t kPlanStepsMax = 1000;
// From this load on, placement prefers the fuller node (prices.h).
constexpr std::uint64_t kHalfLoad = 500'000;

struct PlacedReplica {
    const Claim* claim = nullptr;
    NodeId origin{};
};

// The one replica of each slot. Empty if a slot has none or several, or if one is not healthy.
std::vector<PlacedReplica> steady_replicas(const View& view, const job::Spec& spec) {
    std::vector<PlacedReplica> out;
    for (std::uint32_t index = 0; index < spec.replicas; ++index) {
        for (const auto& [owner, claim] : view.claims_at({spec.name, index})) {
            if (!is_live(claim.state) || !view.is_present(owner.first)) continue;
            if (!stands(claim) || !is_of(claim, spec)) return {};
            out.push_back({&claim, owner.first});
        }
        if (out.size() != std::size_t{index} + 1) return {};
    }
    return out;
}

// The replicas of one unit avoid each other. It is the job's image group, or else the job itself.
std::string_view spread_unit(const View& view, const std::string& job) {
    const auto& [name, known] = *view.jobs.find(job);
    return known.image_group.empty() ? name : known.image_group;
}

class RebalancePlanner {
public:
    RebalancePlanner(const View& view, const std::set<std::string>& only)
        : view_(view), occupancy_(view), groups_(view) {
        for (const auto& [node, facts] : view.facts) {
            if (accepts_replicas(view, node)) nodes_.try_emplace(node);
        }
        for (const auto& [name, known] : view.jobs) {
            if (known.spec && (only.empty() || only.contains(name))) add_job(*known.spec);
        }
    }

    [[nodiscard]] RebalancePlan plan() {
        // A move for one goal can make room for a move for the other.
        for (bool moved = true; moved && !is_truncated();) {
            const std::size_t before = steps_;
            for (const job::Spec* spec : jobs_) {
                while (!is_truncated() && spread_once(*spec)) {
                    ++steps_;
                }
            }
            level_nodes();
            moved = steps_ != before;
        }
        return {std::move(moves_), is_truncated()};
    }

    // Only the first move of each job or image group, because it improves the spread by itself.
    [[nodiscard]] std::vector<PlannedMove> first_moves(std::set<NodeId> shunned) {
        shunned_ = std::move(shunned);
        awaits_tasks_ = !SHOAL_MUTANT(SpreadOnlyIntoFree);
        std::set<std::string_view> moving;
        for (const job::Spec* spec : jobs_) {
            const auto unit = spread_unit(view_, spec->name);
            if (!moving.contains(unit) && automatic_move_obstacle(view_, *spec).empty() &&
                spread_once(*spec)) {
                moving.insert(unit);
            }
        }
        return std::move(moves_);
    }

    [[nodiscard]] bool has_less_company(const std::string& job, const NodeId& from,
                                        const NodeId& to) const {
        return company_at(to, job) < present_company(from, job);
    }

private:
    [[nodiscard]] bool is_truncated() const { return steps_ >= kPlanStepsMax; }

    void add_job(const job::Spec& spec) {
        if (!rebalance_obstacle(view_, spec).empty()) return;
        const auto replicas = steady_replicas(view_, spec);
        groups_.add_group_of(spec.name);
        if (replicas.size() > 1 || image_group_of(view_, spec.name).size() > 1)
            jobs_.push_back(&spec);
        for (const PlacedReplica& replica : replicas) {
            const auto node = nodes_.find(replica.origin);
            if (node != nodes_.end()) node->second[spec.name].push_back(replica);
        }
    }

    // What a replica would have beside it on the node: those of its job, then those of its group.
    using Company = std::pair<std::uint32_t, Crowding>;

    [[nodiscard]] Company company_at(const NodeId& node, const std::string& job) const {
        return {occupancy_.replicas(node, job), groups_.crowding(node, job)};
    }

    // The same for a replica that is on the node.
    [[nodiscard]] Company present_company(const NodeId& node, const std::string& job) const {
        auto out = company_at(node, job);
        --out.first;
        return out;
    }

    // Moves one replica away from the node where it has the most company, to one with less.
    bool spread_once(const job::Spec& spec) {
        std::vector<std::pair<Company, NodeId>> sources;
        for (const auto& [node, jobs] : nodes_) {
            if (!jobs.contains(spec.name)) continue;
            const auto company = present_company(node, spec.name);
            if (company != Company{}) sources.emplace_back(company, node);
        }
        std::sort(sources.rbegin(), sources.rend());
        return std::any_of(sources.begin(), sources.end(), [&](const auto& source) {
            return move_one(spec, source.second, [&](const NodeId& to) {
                const auto company = company_at(to, spec.name);
                return company < source.first ||
                       (company == source.first && SHOAL_MUTANT(SpreadWithoutGain));
            });
        });
    }

    void level_nodes() {
        std::set<NodeId> exhausted;
        while (exhausted.size() < nodes_.size() && !is_truncated()) {
            std::pair<std::uint64_t, NodeId> fullest{};
            for (const auto& [node, jobs] : nodes_) {
                if (exhausted.contains(node)) continue;
                fullest = std::max(fullest, std::pair{occupancy_.load(node), node});
            }
            if (relieve_once(fullest.second)) {
                ++steps_;
            } else {
                exhausted.insert(fullest.second);
            }
        }
    }

    // Moves one replica to a node that is then still emptier than this one is now.
    bool relieve_once(const NodeId& from) {
        const auto load = occupancy_.load(from);
        for (const auto& item : nodes_.at(from)) {
            const job::Spec& spec = *view_.spec(item.first);
            const Resources need = item.second.back().claim->need;
            const auto company = present_company(from, spec.name);
            const auto narrows = [&](const NodeId& to) {
                return occupancy_.load(to, need) < load && occupancy_.load(to) < kHalfLoad &&
                       company_at(to, spec.name) <= company;
            };
            if (move_one(spec, from, narrows)) return true;  // The iterator may be invalid now.
        }
        return false;
    }

    [[nodiscard]] bool can_take(const NodeId& node, const job::Spec& spec) const {
        if (shunned_.contains(node)) return false;
        return awaits_tasks_ ? occupancy_.fits_after_tasks(node, spec)
                             : !occupancy_.objection(node, spec);
    }

    // Moves a replica to the best node for which `improves` holds. Returns false if there is none.
    template <class Predicate>
    bool move_one(const job::Spec& spec, const NodeId& from, const Predicate& improves) {
        std::optional<std::tuple<Company, std::uint64_t, NodeId>> best;
        for (const auto& [to, jobs] : nodes_) {
            if (to == from || !improves(to)) continue;
            const std::tuple rank{company_at(to, spec.name), occupancy_.load(to), to};
            if (best && *best < rank) continue;
            if (can_take(to, spec) && occupancy_.keeps_preferences(spec, from, to)) best = rank;
        }
        if (best) record_move(spec.name, from, std::get<NodeId>(*best));
        return best.has_value();
    }

    // Takes the replica that arrived last. If it has moved before, the two steps become one move.
    void record_move(const std::string& job, const NodeId& from, const NodeId& to) {
        auto& source = nodes_.at(from).at(job);
        const PlacedReplica replica = source.back();
        source.pop_back();
        if (source.empty()) nodes_.at(from).erase(job);
        nodes_.at(to)[job].push_back(replica);
        const Claim& claim = *replica.claim;
        occupancy_.remove(from, job, claim.need);
        occupancy_.add(to, job, claim.need);
        groups_.add(from, job, -1);
        groups_.add(to, job);
        std::erase_if(moves_, [&](const PlannedMove& move) { return move.slot == claim.slot; });
        if (to != replica.origin) moves_.push_back({claim.slot, claim.epoch, replica.origin, to});
    }

    const View& view_;
    Occupancy occupancy_;
    GroupCounts groups_;
    // The open nodes, with the replicas that may move, by job. No list is empty.
    std::map<NodeId, std::map<std::string, std::vector<PlacedReplica>>> nodes_;
    std::vector<const job::Spec*> jobs_;  // those that may move and have replicas to avoid
    std::vector<PlannedMove> moves_;
    std::size_t steps_ = 0;
    std::set<NodeId> shunned_;  // They receive nothing.
    bool awaits_tasks_ = false;
};

// Whether a replica of the job is about to move, or is being replaced or stopped. The counts of its
// group are misleading meanwhile.
bool is_in_motion(const View& view, const std::string& job) {
    for (const auto& [slot, claims] : view.claims_of_job(job)) {
        int live = 0;
        for (const auto& [owner, claim] : claims) {
            if (!is_live(claim.state) || !view.is_present(owner.first)) continue;
            if (++live > 1 || move_target(view, owner.first, claim)) return true;
        }
    }
    return false;
}

// The jobs and whole image groups that have several replicas on the node, and are at rest.
std::set<std::string> crowded_jobs_on(const View& view, const NodeId& node) {
    std::map<std::string_view, std::vector<const job::Spec*>> units;
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            const job::Spec* spec = owner.first == node ? view.spec(slot.job) : nullptr;
            if (spec != nullptr && stands(claim))
                units[spread_unit(view, spec->name)].push_back(spec);
        }
    }
    std::set<std::string> out;
    for (const auto& [unit, replicas] : units) {
        if (replicas.size() < 2) continue;
        const std::string& job = replicas.front()->name;
        auto members = image_group_of(view, job);
        members.insert(job);
        if (std::ranges::none_of(members, std::bind_front(is_in_motion, std::cref(view))))
            out.merge(members);
    }
    return out;
}

}  // namespace

std::string rebalance_obstacle(const View& view, const job::Spec& spec) {
    if (spec.global) return "runs on every node";
    if (!is_movable(view, spec) || runs_once(view, spec)) return "runs once";
    if (!job::volumes_of(spec.container.mounts, 0).empty()) return "has a volume";
    // Only a node itself knows which devices it has.
    if (!job::devices_of(spec.container).empty()) return "uses devices of its host";
    return {};
}

std::string automatic_move_obstacle(const View& view, const job::Spec& spec) {
    if (auto obstacle = rebalance_obstacle(view, spec); !obstacle.empty()) return obstacle;
    if (pace_of(view, spec).stop_first && !SHOAL_MUTANT(SpreadStopFirst))
        return "stops its old replica first";
    if (spec.container.process.host_network) return "uses the network of its host";
    const auto is_local = [](const PortWish& port) {
        return port.reach == job::PortReach::Published && !port.shared;
    };
    if (std::ranges::any_of(spec.container.ports, is_local))
        return "publishes a port only on its own node";
    const auto holds_data = [](const Mount& mount) {
        return mount.kind == MountKind::Bind && !mount.read_only;
    };
    if (std::ranges::any_of(spec.container.mounts, holds_data))
        return "writes to a directory of its host";
    return {};
}

bool reduces_crowding(const View& view, const std::string& job, const NodeId& from,
                      const NodeId& to) {
    return RebalancePlanner{view, {job}}.has_less_company(job, from, to);
}

std::vector<PlannedMove> plan_spreading(const View& view, const NodeId& source,
                                        std::set<NodeId> shunned) {
    const auto jobs = crowded_jobs_on(view, source);
    if (jobs.empty()) return {};
    auto moves = RebalancePlanner{view, jobs}.first_moves(std::move(shunned));
    std::erase_if(moves, [&](const PlannedMove& move) { return move.from != source; });
    return moves;
}

RebalancePlan plan_rebalance(const View& view, const std::set<std::string>& jobs) {
    return RebalancePlanner{view, jobs}.plan();
}

}  // namespace shoal::placement
