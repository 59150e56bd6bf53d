#include "placement/rules/hooks/hook_jobs.h"

#include "node/base/mutant.h"
#include "placement/rules/pace.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// Whether every slot of the job has a claim of its current template that satisfies the predicate.
bool every_slot_has(const View& view, const job::Spec& spec, const auto& predicate) {
    const auto slots = wanted_slots(view, spec);
    return std::all_of(slots.begin(), slots.end(), [&](const WantedSlot& slot) {
        const auto& claims = view.claims_at({spec.name, slot.index});
        return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
            return is_of(item.second, spec) && predicate(item.first.first, item.second);
        });
    });
}

// No request of a verify job may reach a replica of the previous version.
bool is_rolled_out(const View& view, const job::Spec& service) {
    if (service.hold.canary != 0) return false;
    const auto is_ready = [&](const NodeId& node, const Claim& claim) {
        return claim.state == ClaimState::Complete || (stands(claim) && view.is_present(node));
    };
    return every_slot_has(view, service, is_ready) && !has_outdated_replicas(view, service);
}

// Returns a failure that is not the fault of a node, unless another replica has taken over.
std::optional<Held> failure_in_slot(const job::Spec& hook, const SlotClaims& claims) {
    std::optional<Held> out;
    for (const auto& [owner, claim] : claims) {
        if (!is_of(claim, hook)) continue;
        if (is_live(claim.state) || claim.state == ClaimState::Complete) return std::nullopt;
        if (claim.state == ClaimState::Failed && !claim.of_node) out = Held{owner.first, claim};
    }
    return out;
}

bool is_current_hook(const job::Spec& hook, const job::Spec& service) {
    return job::service_of_hook(hook) == service.name &&
           hook.hooks.revision == service.hooks.revision;
}

// The containers of a node keep running while only its agent is down.
bool may_run_containers(const View& view, const NodeId& node) {
    const auto peer = view.peers.find(node);
    return view.is_present(node) ||
           (peer != view.peers.end() && peer->second.standing == Standing::AgentDown);
}

// `spec` is a pre_start job of the same service as the claim. The claim's job may be deleted.
bool is_of_earlier_hook(const View& view, const job::Spec& spec, const Claim& claim) {
    if (claim.slot.job == spec.name) return !is_of(claim, spec);
    const job::Spec* other = view.stored(claim.slot.job);
    if (other == nullptr) return claim.state == ClaimState::Draining;
    return other->hooks.kind == job::HookKind::PreStart &&
           (other->hooks.revision != spec.hooks.revision || view.is_outdated(claim));
}

}  // namespace

bool is_at_work(const Claim& claim) {
    return claim.state == ClaimState::Starting || claim.state == ClaimState::Healthy ||
           claim.state == ClaimState::Unhealthy || claim.state == ClaimState::Draining;
}

std::optional<std::string> waits_for_earlier_hook(const View& view, const job::Spec& spec) {
    if (spec.hooks.kind != job::HookKind::PreStart) return std::nullopt;
    for (const auto& [slot, claims] : view.claims.below(job::service_of_hook(spec))) {
        for (const auto& [owner, claim] : claims) {
            if (is_at_work(claim) && may_run_containers(view, owner.first) &&
                is_of_earlier_hook(view, spec, claim)) {
                return "waiting for the hook of an earlier release to finish on " +
                       view.name_of(owner.first) + "; to end it: shoal rm " + claim.slot.job;
            }
        }
    }
    return std::nullopt;
}

std::optional<std::string> waits_for_service(const View& view, const job::Spec& spec) {
    if (!job::is_hook(spec)) return std::nullopt;
    const std::string name = job::service_of_hook(spec);
    const job::Spec* service = view.spec(name);
    if (service == nullptr || service->hooks.revision != spec.hooks.revision) {
        return "waiting for a release of " + name + " that includes this hook";
    }
    if (spec.hooks.kind == job::HookKind::Verify && !is_rolled_out(view, *service)) {
        return "waiting for all replicas of " + name + " to be updated";
    }
    if (view.release(name).phase == ReleasePhase::Failed && !failed_hook(view, *service)) {
        return "waiting for the release of " + name + " to be resumed";
    }
    return waits_for_earlier_hook(view, spec);
}

std::vector<std::string> sibling_hooks(const View& view, const std::string& name) {
    const auto slash = name.rfind('/');
    if (slash == std::string::npos) return {};
    const auto dependents = view.dependents.find(name.substr(0, slash));
    if (dependents == view.dependents.end()) return {};
    std::vector<std::string> out{dependents->second.begin(), dependents->second.end()};
    std::erase_if(out, [&](const std::string& other) { return !job::is_hook(*view.spec(other)); });
    return out;
}

bool is_other_revision(const View& view, const job::Spec& spec, const After& after) {
    if (!job::is_own_hook(spec, after.job) || SHOAL_MUTANT(AnyCompletionCounts)) return false;
    const job::Spec* hook = view.spec(after.job);
    return hook != nullptr && hook->hooks.revision != spec.hooks.revision;
}

std::optional<Held> failed_hook(const View& view, const job::Spec& service) {
    if (service.hooks.revision == 0) return std::nullopt;
    for (const auto& [slot, claims] : view.claims.below(service.name)) {
        const job::Spec* hook = view.spec(slot.job);
        if (hook == nullptr || !is_current_hook(*hook, service)) continue;
        if (auto failure = failure_in_slot(*hook, claims)) return failure;
    }
    return std::nullopt;
}

bool is_verified(const View& view, const job::Spec& service) {
    if (!service.hooks.verify || SHOAL_MUTANT(ProveUnverified)) return true;
    const job::Spec* hook = view.spec(job::verify_job_of(service.name));
    const auto is_complete = [](const NodeId& /*node*/, const Claim& claim) {
        return claim.state == ClaimState::Complete;
    };
    return hook != nullptr && is_current_hook(*hook, service) &&
           every_slot_has(view, *hook, is_complete);
}

}  // namespace shoal::placement
