// The part of Leases that makes bound registrations follow their replicas.
#include "node/agent/facts.h"
#include "node/host/features/services/leases.h"

#include <algorithm>
#include <utility>

namespace shoal::host {

using catalog::BoundState;

BoundState Leases::state_of(const catalog::Registration& what) const {
    if (!what.binding) return BoundState::Listed;
    return bound_state(*what.binding,
                       node_.member()->cluster().own_claim(container_of(*what.binding)));
}

// Only its container creates a bound registration, and no other registration takes its place.
Result<void> Leases::check_binding(const catalog::Registration& wish,
                                   const std::vector<catalog::Lease>& others) const {
    if (state_of(wish) == BoundState::Ended) {
        return fail(Errc::Conflict,
                    "the replica of '" + wish.client_id() + "' does not run on this node");
    }
    const auto is_bound = [&](const catalog::Registration& one) {
        return one.id == wish.id && one.binding;
    };
    const auto* own = find(wish.id);
    const bool is_taken = (own != nullptr && is_bound(*own)) ||
                          std::ranges::any_of(others, is_bound, &catalog::Lease::what);
    if (wish.binding || !is_taken) return {};
    return fail(Errc::Conflict,
                "a replica has registered the ID '" + wish.id + "'; choose another");
}

void Leases::begin_binding(const catalog::Registration& what) {
    // Placement learns of a replica's first registration at once, and of others within a second.
    if (!registered_.replicas.contains(container_of(*what.binding))) follow_replicas();
    // A published port that the container registered before an upgrade of the agent is unbound.
    for (const auto* one : with_client_id(what.client_id())) {
        if (!one->binding && std::tie(one->name, one->address, one->port, one->owner) ==
                                 std::tie(what.name, what.address, what.port, what.owner)) {
            drop(one->id);
        }
    }
}

void Leases::follow_replicas() {
    if (node_.member() == nullptr) return;
    std::map<placement::ContainerId, std::optional<placement::Claim>> claims;
    placement::SelfRegistrations registered;
    std::vector<std::string> ended;
    for (auto& [id, lease] : all_) {
        auto& binding = lease.what.binding;
        if (!binding) continue;
        const auto [claim, is_new] = claims.try_emplace(container_of(*binding));
        if (is_new) claim->second = node_.member()->cluster().own_claim(claim->first);
        const BoundState state = bound_state(*binding, claim->second);
        if (state == BoundState::Ended) {
            ended.push_back(id);
            continue;
        }
        add_bound(lease.what, registered);
        if (std::exchange(lease.state, state) != state) publish(lease);
    }
    for (const auto& id : ended) {
        drop(id);
    }
    if (registered != registered_) {
        registered_ = registered;
        node_.member()->publish({.registered = std::move(registered)});
    }
    if (!claims.empty()) watch_replicas();
}

void Leases::watch_replicas() {
    if (watch_) return;
    watch_ = std::make_shared<bool>();
    auto& changes = node_.changes();
    changes.await({std::string{agent::kClaimPrefix}}, changes.now(), std::chrono::minutes{1},
                  [this, watch = std::weak_ptr{watch_}] {
                      if (watch.expired()) return;
                      watch_.reset();
                      follow_replicas();
                  });
}

}  // namespace shoal::host
