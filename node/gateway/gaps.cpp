#include "node/gateway/gaps.h"

#include <algorithm>
#include <utility>

namespace shoal::gateway {
namespace {

constexpr std::int64_t kHoldsPerGap = 4;

std::set<std::string> usable_servers(const Servers& servers) {
    std::set<std::string> out;
    for (const auto& [name, server] : servers) {
        if (!server.is_stopping && server.weight != 0) out.insert(name);
    }
    return out;
}

bool has_crashed(const placement::View& view, const placement::Claim& claim) {
    using placement::ClaimState;
    if (view.is_outdated(claim) || claim.state == ClaimState::Draining ||
        claim.state == ClaimState::Stopped) {
        return false;
    }
    return claim.state > ClaimState::Healthy ||
           (claim.state != ClaimState::Healthy && claim.restarts != 0);
}

}  // namespace

bool has_volume(const placement::View& view, const std::string& job) {
    return std::ranges::any_of(view.versions(job), [](const job::Spec* version) {
        return !job::volumes_of(version->container.mounts, 0).empty();
    });
}

bool expects_replica(const placement::View& view, const std::string& job) {
    const job::Spec* spec = view.spec(job);
    if (spec == nullptr || (spec->replicas == 0 && !spec->global)) return false;
    for (const auto& [slot, claims] : view.claims_of_job(job)) {
        for (const auto& [owner, claim] : claims) {
            if (claim.epoch < view.highest_epoch(slot)) continue;
            if (!view.is_present(owner.first) || has_crashed(view, claim)) return false;
        }
    }
    return true;
}

Gaps GapTracker::update(const Wanted& wanted, WallTime now, const Accepts& accepts) {
    const WallTime latest_end{now.ms + kHoldsPerGap * 1000 * wanted.settings.hold_seconds};
    auto before = std::exchange(routes_, {});
    Gaps out;
    for (const auto& [key, entry] : wanted.table.entries) {
        const RouteServers& route = wanted.servers.at(entry.id);
        if (!route.has_volume || wanted.maintenance.contains(entry.route.host)) continue;
        RouteState& state = routes_[entry.id] = std::move(before[entry.id]);
        auto usable = usable_servers(route.replicas);
        const auto is_known = [&](const auto& name) { return state.servers.contains(name); };
        const auto ends = state.gap_ends.value_or(latest_end);
        if (state.servers.empty() || ends <= now || std::ranges::any_of(usable, is_known) ||
            (!usable.empty() && accepts(route.replicas.at(*usable.begin()).address))) {
            state = {std::move(usable)};
            continue;
        }
        state.gap_ends = ends;
        const bool is_weighted_out = usable.empty() && !route.replicas.empty() &&
                                     !route.replicas.begin()->second.is_stopping;
        if (route.expects_replica && !is_weighted_out) out[entry.id] = ends;
    }
    return out;
}

}  // namespace shoal::gateway
