#include "placement/rules/pace.h"

#include "node/base/mutant.h"
#include "node/job/shares.h"
#include "placement/rules/canary.h"
#include "placement/rules/ordered_start.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <chrono>
#include <limits>

namespace shoal::placement {
namespace {

constexpr std::size_t kAllReplicas = std::numeric_limits<std::size_t>::max();

Pace pace_from(const job::UpdatePolicy& policy, std::uint32_t default_ms) {
    Pace out;
    out.is_configured = policy != job::UpdatePolicy{};
    if (policy.parallelism != job::kUnset) {
        out.batch = policy.parallelism == 0 ? kAllReplicas : std::size_t{policy.parallelism};
    }
    out.stop_first = policy.order == job::UpdateOrder::StopFirst && !SHOAL_MUTANT(AlwaysStartFirst);
    out.delay = std::chrono::milliseconds{job::set_or(policy.delay_ms, default_ms)};
    out.monitor = std::chrono::milliseconds{job::set_or(policy.monitor_ms, default_ms)};
    const bool continues = policy.failure_action == job::FailureAction::Continue;
    out.max_failure_ratio = continues ? job::kRatioOne : job::set_or(policy.max_failure_ratio, 0);
    return out;
}

}  // namespace

Pace update_pace(const job::Spec& spec) {
    Pace out = pace_from(spec.update, job::kDefaultTrialMs);
    if (spec.update.order == job::UpdateOrder::Default && !SHOAL_MUTANT(ShareStartsFirst)) {
        // While a release is held or has failed, a replica moves with the template in `before`.
        out.stop_first = job::has_writable_share(spec.container.mounts) ||
                         (spec.before && job::has_writable_share(spec.before->container.mounts));
    }
    return out;
}

Pace rollback_pace(const job::Spec& spec) {
    const job::UpdatePolicy& policy = spec.rollback.settings;
    Pace out = pace_from(policy, 0);
    out.is_rollback = true;
    if (!out.batch) out.batch = has_numbered_members(spec) ? update_pace(spec).batch : kAllReplicas;
    // What must not run twice during an update must not do so during a rollback either.
    if (policy.order == job::UpdateOrder::Default) out.stop_first = update_pace(spec).stop_first;
    return out;
}

Pace pace_of(const View& view, const job::Spec& spec) {
    const bool goes_back =
        view.release(spec.name).is_going_back() && has_outdated_replicas(view, spec);
    return goes_back ? rollback_pace(spec) : update_pace(spec);
}

bool has_outdated_replicas(const View& view, const job::Spec& spec) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            const bool runs = is_live(claim.state) ||
                              (claim.state == ClaimState::Draining && !is_lingering(claim));
            if (runs && view.is_outdated(claim) && view.is_present(owner.first)) return true;
        }
    }
    return false;
}

bool counts_stumbles(const View& view, const job::Spec& spec, const Pace& pace) {
    return view.release(spec.name).phase == ReleasePhase::Unproven ||
           (pace.is_rollback && pace.is_configured);
}

Stumbles stumbles_of(const View& view, const job::Spec& spec, const Pace& pace) {
    Stumbles out;
    if (!counts_stumbles(view, spec, pace)) return out;
    const auto has_stumbled = [&](const auto& item) {
        const NodeId& node = item.first.first;
        const Claim& claim = item.second;
        const bool is_lost = SHOAL_MUTANT(LostNodeStumbles) && !view.is_present(node);
        const bool has_failed = (is_lost || !claim.stumbled.empty()) && is_of(claim, spec);
        return (has_failed || has_failed_reload(claim, spec)) &&
               may_have(spec, claim.slot.index, node);
    };
    std::uint64_t failed = 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        const auto found = std::find_if(claims.begin(), claims.end(), has_stumbled);
        if (found == claims.end()) continue;
        ++failed;
        if (!out.first) out.first = Held{found->first.first, found->second};
    }
    if (failed == 0) return out;
    if (Claim& claim = out.first->claim; !is_of(claim, spec)) {
        claim.stumbled = claim.reload.detail;
        claim.stumbled_code = claim.reload.code;
    }
    const std::uint64_t released =
        spec.hold.canary != 0 ? canary_count(spec) : wanted_slots(view, spec).size();
    const std::uint64_t slots = std::max(failed, released);
    out.too_many = failed * job::kRatioOne > slots * pace.max_failure_ratio;
    return out;
}

}  // namespace shoal::placement
