#include "placement/rules/rebalance.h"

#include "node/job/pod.h"
#include "placement/model/image_group.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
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
                return company_at(to, spec.name) < source.first;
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

    // Whether the move leaves the job's spread preferences at least as well met as they are.
    [[nodiscard]] bool keeps_preferences(const job::Spec& spec, const NodeId& from,
                                         const NodeId& to) const {
        for (const auto& attribute : spec.spread) {
            const auto value_at = [&](const NodeId& node) {
                return attribute_of(attribute, view_.facts.at(node)).value_or("");
            };
            if (value_at(from) == value_at(to)) continue;
            std::map<std::string, std::uint32_t> counts;
            for (const auto& [node, facts] : view_.facts) {
                if (!view_.is_present(node)) continue;
                counts[value_at(node)] += occupancy_.replicas(node, spec.name);
            }
            const auto arrives = counts[value_at(to)] + 1;
            if (arrives != counts[value_at(from)]) return arrives < counts[value_at(from)];
        }
        return true;
    }

    // Moves a replica to the best node for which `improves` holds. Returns false if there is none.
    template <class Predicate>
    bool move_one(const job::Spec& spec, const NodeId& from, const Predicate& improves) {
        std::optional<std::tuple<Company, std::uint64_t, NodeId>> best;
        for (const auto& [to, jobs] : nodes_) {
            if (to == from || !improves(to)) continue;
            const std::tuple rank{company_at(to, spec.name), occupancy_.load(to), to};
            if (best && *best < rank) continue;
            if (occupancy_.obstacle(to, spec).empty() && keeps_preferences(spec, from, to)) {
                best = rank;
            }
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
};

}  // namespace

std::string rebalance_obstacle(const View& view, const job::Spec& spec) {
    if (spec.global) return "runs on every node";
    if (!is_movable(view, spec) || runs_once(view, spec)) return "runs once";
    if (!job::volumes_of(spec.container.mounts, 0).empty()) return "has a volume";
    // Only a node itself knows which devices it has.
    if (!job::devices_of(spec.container).empty()) return "uses devices of its host";
    return {};
}

RebalancePlan plan_rebalance(const View& view, const std::set<std::string>& jobs) {
    return RebalancePlanner{view, jobs}.plan();
}

}  // namespace shoal::placement
