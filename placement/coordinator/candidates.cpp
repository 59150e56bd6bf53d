// Which nodes the coordinator asks for bids, and why it leaves the others out.
#include "node/base/cause.h"
#include "node/job/pod.h"
#include "node/job/text.h"
#include "placement/coordinator/auction.h"
#include "placement/coordinator/coordinator.h"
#include "placement/model/share_permits.h"
#include "placement/rules/cordon.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/platforms.h"
#include "placement/rules/publishing.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// In a large cluster, a member of an image group asks more nodes, to find one without a member.
std::size_t group_size_to_ask(const View& view, const std::string& job) {
    constexpr std::size_t kCountedMax = 16;
    return std::min(image_group_of(view, job).size(), kCountedMax);
}

// The nodes that are asked in any case.
std::set<NodeId> wanted_nodes(const View& view, const job::Spec& spec,
                              const std::vector<Need>& missing, Gathering& gathering) {
    std::set<NodeId> out;
    for (const Need& need : missing) {
        if (const auto node = need.only ? need.only : home_node(view, spec, need))
            out.insert(*node);
        if (need.only || volumes_of(spec.container.mounts, need.index).empty()) continue;
        if (const auto node = gathering.favourite(need.index)) out.insert(*node);
    }
    return out;
}

struct MissingSlots {
    const View& view;
    const Pins& pins;
    Instant now;
    const job::Spec& spec;
    const std::vector<Need>& missing;
    const std::set<NodeId>& wanted;
    Gathering& gathering;
    bool others_too =
        std::any_of(missing.begin(), missing.end(), [](const Need& need) { return !need.only; });

    // Adds the reason why the node can take none of these slots, if there is one.
    void add_reason(const NodeId& node, std::vector<Reason>& reasons) const {
        if (spec.global && !wanted.contains(node)) {
            if (reasons.empty())
                reasons.push_back({Filter::PerNodeMax, 1, 1, "already has its replica"});
        } else if (!others_too && !wanted.contains(node)) {
            reasons.push_back(
                {Filter::Volume, 0, 0, only_there(view, pins, now, spec, missing.front())});
        } else if (auto why = gathering.exclusion(node, missing); !why.empty()) {
            reasons.push_back({Filter::Volume, 0, 0, std::move(why)});
        }
    }
};

}  // namespace

std::vector<Reason> unfit_by_facts(const View& view, const NodeId& node, const job::Spec& spec) {
    std::vector<Reason> out;
    const NodeFacts& facts = view.facts.at(node);
    if (!facts.runtime) out.push_back({Filter::NoRuntime, 0, 0, std::string{kNoRuntime}});
    if (facts.draining) out.push_back({Filter::Draining, 0, 0, "is draining", Cause::NodeLeaving});
    if (is_too_old(view, node, spec.name)) {
        out.push_back({Filter::Constraint, 0, 0, std::string{kNeedsUpgrade}});
    }
    if (!has_variant(spec, facts)) {
        out.push_back({Filter::Constraint, 0, 0, missing_variant(spec, facts)});
    }
    for (const Constraint& constraint : spec.constraints) {
        if (!holds(constraint, facts)) {
            out.push_back({Filter::Constraint, 0, 0, "does not match " + to_string(constraint),
                           Cause::ConstraintUnmet});
        }
    }
    for (auto& why :
         view.secrets.obstacles(spec.name, job::secret_names(spec.container.secrets), node)) {
        out.push_back({Filter::Constraint, 0, 0, std::move(why)});
    }
    if (needs_privilege(spec.container) && !facts.privileged && !view.permits.cover(spec, node)) {
        out.push_back({Filter::Privilege, 0, 0, std::string{kNoPrivilege}});
    } else if (lacks_strict_permit(view, spec, node)) {
        out.push_back({Filter::Privilege, 0, 0, std::string{kNoStrictPermit}});
    }
    if (facts.runtime && !facts.routes && any_shared(spec.container.ports)) {
        out.push_back({Filter::Constraint, 0, 0, std::string{kNoRoutes}});
    }
    if (const auto bind = forbidden_bind(spec.container.mounts, facts.binds); !bind.empty()) {
        out.push_back(
            {Filter::Bind, 0, 0,
             "does not allow containers to mount " + bind + " (its agent's --allow-bind)"});
    }
    if (auto why = share_obstacle(view, spec, node, facts); !why.empty()) {
        out.push_back({Filter::Bind, 0, 0, std::move(why)});
    }
    return out;
}

// Why a node is not even asked, by what is known of it here.
std::vector<Reason> Coordinator::unfit(Instant now, const NodeId& node,
                                       const job::Spec& spec) const {
    std::vector<Reason> out;
    if (!view_.is_present(node)) {
        // Its claims may have come before membership has named it.
        const auto peer = view_.peers.find(node);
        const auto what =
            peer == view_.peers.end() ? "not known here yet" : to_string(peer->second.standing);
        out.push_back({Filter::Unreachable, 0, 0, "is " + std::string{what}});
        return out;
    }
    if (!view_.facts.contains(node)) {
        out.push_back({Filter::NotSettled, 0, 0, "has not reported its capacity yet"});
        return out;
    }
    out = unfit_by_facts(view_, node, spec);
    const auto failed = failed_on_.find({spec.name, spec.template_gen, node});
    if (failed != failed_on_.end() && failed->second.until > now) {
        out.push_back({Filter::Backoff, 0, 0, "failed to run it a moment ago"});
    }
    return out;
}

// The wanted nodes come first, and those that have declined last. Otherwise the order is random.
void Coordinator::order_candidates(const Job& job, const std::set<NodeId>& wanted,
                                   std::vector<NodeId>& fit) {
    random_.shuffle(std::span{fit});
    const auto new_ones = std::partition(fit.begin(), fit.end(),
                                         [&](const NodeId& node) { return wanted.contains(node); });
    std::partition(new_ones, fit.end(),
                   [&](const NodeId& node) { return !has_declined(job, node); });
}

// Which nodes to ask for bids. Nodes that alone can take a slot are always among them, then others
// at random. Doubtful ones (doubts_about) are asked when the others were not enough.
std::vector<NodeId> Coordinator::candidates(Instant now, const job::Spec& spec, Job& job,
                                            const std::vector<Need>& missing) {
    auto gathering = gathering_of(now, spec, job);
    const auto wanted = wanted_nodes(view_, spec, missing, gathering);
    const MissingSlots slots{view_, pins_, now, spec, missing, wanted, gathering};
    std::vector<NodeId> fit;
    std::vector<NodeId> doubtful;
    const auto weigh = [&](const NodeId& node) {
        auto reasons = unfit(now, node, spec);
        add_closed_reason(view_, node, spec, missing, reasons);
        slots.add_reason(node, reasons);
        const bool is_fit = reasons.empty();
        if (is_fit) reasons = doubts_about(now, node);
        if (is_fit && (reasons.empty() || wanted.contains(node))) {
            fit.push_back(node);
            return;
        }
        if (is_fit) doubtful.push_back(node);
        job.verdicts[node] = {node, false, 0, std::move(reasons), now};
    };
    weigh(view_.self);
    for (const auto& [node, peer] : view_.peers) {
        if (peer.standing != Standing::Left) weigh(node);
    }
    if (const auto places = places_for(spec.name, job); !places.empty()) {
        const auto has_none = [&](const NodeId& node) { return !places.contains(node); };
        std::erase_if(fit, has_none);
        std::erase_if(doubtful, has_none);
    }
    auto first = job.places.inviting();
    first.insert(wanted.begin(), wanted.end());
    order_candidates(job, first, fit);
    // More nodes are asked after each round in vain.
    const auto few = std::max({std::size_t{config_.candidates_min}, missing.size() * 2,
                               group_size_to_ask(view_, spec.name)});
    const auto most =
        std::min<std::size_t>(few << std::min(job.failures, 8U), config_.candidates_max);
    fit.resize(std::min(fit.size(), std::max(most, first.size())));
    if (!fit.empty() && job.failures == 0) return fit;
    random_.shuffle(std::span{doubtful});
    doubtful.resize(std::min(doubtful.size(), most));
    fit.insert(fit.end(), doubtful.begin(), doubtful.end());
    return fit;
}

}  // namespace shoal::placement
