#include "placement/failover/shared_nodes.h"

#include "placement/model/image_group.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/ordered_start.h"
#include "placement/rules/rebalance.h"

namespace shoal::placement {
namespace {

// One slot of each job that a node runs, or all of them for a StatefulSet.
using MembersOnNode = std::map<std::string, SlotId>;

bool is_own_cluster(const View& view, const std::string& name) {
    return has_numbered_members(*view.spec(name)) && takes_turns(*view.spec(name));
}

std::string member_name(const View& view, const SlotId& slot) {
    return is_own_cluster(view, slot.job) ? to_string(slot) : slot.job;
}

class SharedNodeFinder {
public:
    explicit SharedNodeFinder(const View& view) : view_(view), occupancy_(view), counts_(view) {}

    [[nodiscard]] std::optional<SharedNode> find(const std::set<std::string>& members) {
        counts_.add_group_of(*members.begin());
        for (const auto& [node, here] : by_node(members)) {
            if (here.size() < 2) continue;
            SharedNode out{.node = node, .job = here.begin()->second.job};
            for (const auto& [name, slot] : here) {
                out.jobs.push_back(name);
                if (out.fix.empty()) out.fix = way_to_move(slot, node);
            }
            if (out.fix.empty() && has_majority(out.jobs, members)) {
                out.fix = "add a node, or check their constraints and shared volumes";
            }
            if (!out.fix.empty()) return out;
        }
        return std::nullopt;
    }

private:
    [[nodiscard]] std::map<NodeId, MembersOnNode> by_node(
        const std::set<std::string>& members) const {
        std::map<NodeId, MembersOnNode> out;
        for (const auto& name : members) {
            std::map<NodeId, MembersOnNode> own;
            for (const auto& [slot, claims] : view_.claims_of_job(name)) {
                for (const auto& [owner, claim] : claims) {
                    if (is_live(claim.state) && view_.is_present(owner.first))
                        own[owner.first].emplace(member_name(view_, slot), slot);
                }
            }
            // A service with replicas on several nodes does not fail with any of them.
            if (own.size() > 1 && !is_own_cluster(view_, name)) continue;
            for (auto& [node, here] : own) {
                out[node].merge(here);
            }
        }
        return out;
    }

    [[nodiscard]] std::string way_to_move(const SlotId& slot, const NodeId& from) const {
        const job::Spec& spec = *view_.spec(slot.job);
        const auto volumes = job::volumes_of(spec.container.mounts, slot.index);
        const bool is_tied = volumes.empty() ? !rebalance_obstacle(view_, spec).empty()
                                             : jobs_mounting(view_, volumes).size() > 1;
        if (is_tied) return {};
        for (const auto& [to, facts] : view_.facts) {
            const bool is_better =
                accepts_replicas(view_, to) && occupancy_.replicas(to, slot.job) == 0 &&
                is_apart(counts_.crowding(to, slot.job), counts_.crowding(from, slot.job));
            if (!is_better || occupancy_.objection(to, spec)) continue;
            if (volumes.empty()) return "shoal rebalance " + std::string{job::project_of(slot.job)};
            return "shoal volume mv " + to_string(volumes.front()) + " " + view_.name_of(to);
        }
        return {};
    }

    // A move that only evens out the numbers is not worth a warning.
    [[nodiscard]] static bool is_apart(Crowding there, Crowding here) {
        return there.of_group == 0 || (there.of_role == 0 && here.of_role > 0);
    }

    [[nodiscard]] bool has_majority(const std::vector<std::string>& here,
                                    const std::set<std::string>& members) const {
        return std::ranges::any_of(here, [&](const std::string& name) {
            const auto role = role_in_group(name);
            if (role.empty() || !members.contains(name) || !takes_turns(*view_.spec(name)))
                return false;
            const auto count = std::ranges::count(here, role, role_in_group);
            return count > 1 && 2 * count > std::ranges::count(members, role, role_in_group);
        });
    }

    const View& view_;
    Occupancy occupancy_;
    GroupCounts counts_;
};

}  // namespace

std::vector<SharedNode> shared_nodes(const View& view) {
    std::vector<SharedNode> out;
    std::optional<SharedNodeFinder> finder;  // It reads all claims, so it is made only if needed.
    for (const auto& [key, members] : view.image_groups) {
        const bool is_single = members.size() < 2 && !is_own_cluster(view, *members.begin());
        if (is_single || view.members() == 1) continue;
        if (!finder) finder.emplace(view);
        if (auto found = finder->find(members)) out.push_back(std::move(*found));
    }
    return out;
}

}  // namespace shoal::placement
