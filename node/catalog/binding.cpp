#include "node/catalog/binding.h"

#include "node/base/mutant.h"
#include "placement/rules/registered_names.h"

#include <algorithm>
#include <tuple>

namespace shoal::catalog {
namespace {

// Spring's load balancer keeps a list for 35 s, and its Eureka client for another 30 s.
constexpr std::uint32_t kLingerMs = 40'000;
constexpr std::uint32_t kEurekaLingerMs = 70'000;

}  // namespace

placement::ContainerId container_of(const Binding& binding) {
    return {{binding.job, binding.index}, binding.epoch};
}

void bind_to(const NodeId& node, const placement::Claim& replica, std::string_view api,
             Registration& what) {
    what.binding = Binding{std::string{api}, replica.slot.job, replica.slot.index, replica.epoch,
                           replica.started};
    what.sent_id = what.client_id();
    // An ID of Eureka is unique only within its application.
    const auto scope = to_hex(node) + placement::claim_key(replica.slot, replica.epoch) + "/" +
                       (api == "eureka" ? what.name : "");
    what.id = portable_name(what.sent_id, scope);
}

BoundState bound_state(const Binding& binding, const std::optional<placement::Claim>& replica) {
    using enum placement::ClaimState;
    if (!replica) return BoundState::Ended;
    const auto state = replica->state;
    if (state == Draining)
        return SHOAL_MUTANT(ListDraining) ? BoundState::Listed : BoundState::Withdrawn;
    const bool may_run = is_live(state) && state != Awarded && state != Backoff;
    if (!may_run || replica->started != binding.started) return BoundState::Ended;
    return state == Unhealthy ? BoundState::Unhealthy : BoundState::Listed;
}

void add_bound(const Registration& what, placement::SelfRegistrations& all) {
    auto& replica = all.replicas[container_of(*what.binding)];
    std::string scope;
    for (const char* label : {"nacos.namespace", "nacos.group"}) {
        if (what.labels.contains(label)) scope.append(label).append(what.labels.at(label));
    }
    bool& passes = replica.names[placement::registered_key(what.client_name(), scope)];
    passes = passes || what.health != Health::Critical;
    replica.linger_ms =
        std::max(replica.linger_ms, what.binding->api == "eureka" ? kEurekaLingerMs : kLingerMs);
}

bool is_bound_to(const Requester& requester, const Registration& what) {
    return what.binding && requester.replica == container_of(*what.binding);
}

bool may_change(const Requester& requester, const Registration& what) {
    if (!what.binding || is_bound_to(requester, what)) return true;
    if (!requester.replica) return !requester.may_be_replica;
    const auto& own = requester.replica->slot.job;
    return own != what.binding->job && job::project_of(own) == job::project_of(what.binding->job);
}

bool is_listed_first(const Registration& one, const Registration& other) {
    if (!one.binding || !other.binding) return !one.binding && other.binding;
    return std::tie(one.binding->started, one.id) < std::tie(other.binding->started, other.id);
}

const Registration* meant_by(const Requester& requester,
                             const std::vector<const Registration*>& candidates) {
    const Registration* out = nullptr;
    for (const Registration* one : candidates) {
        if (is_bound_to(requester, *one)) return one;
        if (may_change(requester, *one) && (out == nullptr || is_listed_first(*one, *out)))
            out = one;
    }
    return out;
}

}  // namespace shoal::catalog
