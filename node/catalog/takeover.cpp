#include "node/catalog/takeover.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace shoal::catalog {
namespace {

void plan_releases(const placement::View& view, const std::vector<Lease>& all,
                   const TakeoverNode& node, TakeoverPlan& plan) {
    for (const auto& id : taken_over(view, all)) {
        const Registration* own = node.find(id);
        if (own == nullptr) continue;
        // A bound registration belongs to the node of its container.
        if (own->binding || SHOAL_MUTANT(ReclaimTakenOver)) {
            plan.reclaim.push_back(*own);
            plan.reclaim.back().moves = moves_of(view.self, all, *own);
            continue;
        }
        plan.release.push_back(id);
        for (auto& revocation : revocations_for(view, all, *own)) {
            // A later lease continues the service, even if its node is silent at the moment.
            if (std::tie(revocation.moves, revocation.node) > std::tie(own->moves, view.self))
                continue;
            plan.revoke.push_back(std::move(revocation));
        }
    }
}

// Deletes what a client has ended at another node, unless one has registered it here since.
void plan_endings(const std::set<Revocation>& revocations, const TakeoverNode& node,
                  TakeoverPlan& plan) {
    std::map<std::string, WallTime> ended;
    for (const Revocation& one : revocations) {
        const Registration* own = node.find(one.id);
        if (own == nullptr || own->moves != one.moves) continue;
        ended[one.id] = std::max(ended[one.id], one.ended);
    }
    for (const auto& [id, time] : ended) {
        if (node.registered_at && node.registered_at(id) > time) {
            plan.reclaim.push_back(*node.find(id));
            plan.reclaim.back().moves = moves_beyond(revocations, plan.reclaim.back());
        } else {
            plan.release.push_back(id);
        }
    }
}

// A node holds one registration for each ID.
void plan_adoptions(std::vector<Registration> candidates, const TakeoverNode& node,
                    TakeoverPlan& plan) {
    const std::set<std::string> released{plan.release.begin(), plan.release.end()};
    std::set<std::string> adopted;
    for (auto& what : candidates) {
        const bool is_held = node.find(what.id) != nullptr && !released.contains(what.id);
        if (is_held || node.is_host_bound(what) || !adopted.insert(what.id).second) continue;
        plan.adopt.push_back(std::move(what));
    }
}

}  // namespace

bool TakeoverSchedule::is_due(Instant now, bool settled, std::uint64_t last_change) {
    if (now < next_) return false;
    next_ = now + kInterval;
    if (std::exchange(last_change_, last_change) != last_change || !settled) changed_at_ = now;
    return now - changed_at_ <= kQuietAfter;
}

TakeoverPlan plan_takeover(Instant now, const placement::View& view, const ServiceFacts& facts,
                           const TakeoverNode& node) {
    TakeoverPlan plan;
    const auto all = leases_in_force(view, facts);
    plan_endings(final_revocations_of(view.self, facts), node, plan);
    plan_releases(view, all, node, plan);
    if (!node.settled) return plan;
    plan.withdraw = spent_revocations(now, view, facts);
    plan_adoptions(orphans(now, view, all), node, plan);
    return plan;
}

}  // namespace shoal::catalog
