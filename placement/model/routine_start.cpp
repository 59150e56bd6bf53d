#include "placement/model/routine_start.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool starts_many_replicas(const View& view, const job::Spec& spec) {
    constexpr std::size_t kMany = 10;
    const auto is_healthy = [](const auto& one) { return one.second.state == ClaimState::Healthy; };
    std::size_t healthy = 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        if (std::ranges::any_of(claims, is_healthy)) ++healthy;
    }
    return healthy + kMany <= spec.replicas;
}

}  // namespace

bool is_routine_start(const View& view, const Claim& claim) {
    if (view.present_peers < kLargeClusterPeers) return false;
    if (claim.state > ClaimState::Healthy || claim.restarts != 0) return false;
    const bool is_awaited = claim.replaces && (claim.replaces->kind == ReplaceKind::Moved ||
                                               claim.state == ClaimState::Healthy);
    if (is_awaited) return false;
    const job::Spec* spec = view.spec(claim.slot.job);
    if (spec == nullptr || spec->restart == RestartPolicy::Never || claim.run != 0 ||
        !volumes_of(spec->container.mounts, claim.slot.index).empty()) {
        return false;
    }
    const auto claims = view.claims_at(claim.slot);
    const auto published = claims.find({view.self, claim.epoch});
    if (published != claims.end() && published->second.state >= ClaimState::Healthy) return false;
    return claim.state != ClaimState::Healthy || starts_many_replicas(view, *spec);
}

}  // namespace shoal::placement
