#include "node/catalog/answers.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::catalog {
namespace {

using placement::ClaimState;
using placement::View;

// Whether the replica's container may still run. (An agent that has just restarted reports its
// replicas as starting at first.)
bool may_run(ClaimState state) {
    return state == ClaimState::Starting || state == ClaimState::Healthy ||
           state == ClaimState::Unhealthy || state == ClaimState::Draining;
}

// Another node, which is there, runs the slot in its place.
bool is_taken_over(const View& view, const placement::SlotClaims& claims,
                   const std::pair<NodeId, placement::Epoch>& owner) {
    return std::any_of(claims.begin(), claims.end(), [&](const auto& other) {
        return other.first != owner && stands(other.second) &&
               trust_in(view, other.first.first) == Trust::Full;
    });
}

// Whether the slot got a newer replica while this replica's node was away. The claims of a node
// that has just returned describe containers that may have died with it. A replica whose node holds
// its volume is exempt, because it will remain.
bool is_superseded(const View& view, const placement::SlotClaims& claims, const NodeId& node,
                   const placement::Claim& claim) {
    const bool has_duplicate = std::ranges::any_of(claims, [&](const auto& item) {
        const auto& [owner, other] = item;
        return other.epoch > claim.epoch && owner.first != node && stands(other) && !other.canary &&
               !has_moved(other.replaces, node, claim.epoch) &&
               trust_in(view, owner.first) == Trust::Full;
    });
    const job::Spec* spec = has_duplicate ? view.spec(claim.slot.job) : nullptr;
    return spec != nullptr &&
           std::ranges::none_of(job::volumes_of(spec->container.mounts, claim.slot.index),
                                [&](const auto& volume) { return view.holder(volume) == node; });
}

bool is_untried(const View& view, const placement::SlotClaims& claims,
                const placement::Claim& claim) {
    if (claim.state == ClaimState::Healthy || !claim.replaces) return false;
    const auto found = claims.find({claim.replaces->node, claim.replaces->epoch});
    if (found == claims.end() || claim.replaces->kind != placement::ReplaceKind::Moved)
        return false;
    const placement::Claim& previous = found->second;
    const bool runs =
        previous.state == ClaimState::Starting || previous.state == ClaimState::Healthy;
    return runs && previous.template_gen != claim.template_gen && !view.is_obsolete(previous);
}

}  // namespace

Trust trust_in(const View& view, const NodeId& node) {
    if (node == view.self) return Trust::Full;
    const auto found = view.peers.find(node);
    if (found == view.peers.end()) return Trust::Least;
    switch (found->second.standing) {
        case Standing::Alive:
            return Trust::Full;
        case Standing::Suspect:
            return Trust::Less;
        case Standing::AgentDown:
        case Standing::Unreachable:
            return Trust::Least;
        case Standing::Dead:
        case Standing::Left:
            return SHOAL_MUTANT(AnswerForTheDead) ? Trust::Least : Trust::None;
    }
    return Trust::None;
}

bool needs_readiness(const View& view, const std::string& job) {
    const job::Spec* spec = view.spec(job);
    if (spec == nullptr) return false;
    const auto decides = [](const job::Probe& one) { return one.type != job::ProbeType::Liveness; };
    const auto is_init = [](const auto& one) { return one.role == job::ContainerRole::Init; };
    return std::ranges::any_of(spec->container.probes, decides) ||
           std::ranges::any_of(spec->container.containers, is_init);
}

std::vector<Candidate> candidates_for(const View& view, const std::string& job, Stage stage) {
    std::vector<Candidate> out;
    for (const auto& [slot, claims] : view.claims_of_job(job)) {
        for (const auto& [owner, claim] : claims) {
            const Trust trust = trust_in(view, owner.first);
            const bool waits = stage == Stage::Live && is_live(claim.state);
            if (trust == Trust::None || !(waits || may_run(claim.state))) continue;
            if (trust != Trust::Full && is_taken_over(view, claims, owner)) continue;
            const bool yields = trust == Trust::Full && !claim.canary &&
                                is_superseded(view, claims, owner.first, claim);
            out.push_back({&owner.first, &claim, yields ? Trust::Less : trust,
                           is_untried(view, claims, claim)});
        }
    }
    return out;
}

Trust trust_needed(const std::vector<Candidate>& all) {
    Trust out = Trust::None;
    for (const Candidate& one : all) {
        if (one.is_healthy()) out = std::min(out, one.trust);
    }
    return out;
}

}  // namespace shoal::catalog
