#include "placement/executor/replica_monitor.h"

#include "placement/model/image_group.h"
#include "placement/rules/pace.h"
#include "placement/rules/publishing.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>

namespace shoal::placement {
namespace {

constexpr std::size_t kStumbleTextMax = 250;
constexpr Duration kProbation = std::chrono::seconds{60};
constexpr Duration kUncheckedMoveTrial = std::chrono::seconds{2};

struct OtherReplicas {
    bool of_other_template = false;  // one of them is live
    bool has_passed_trial = false;   // one of this template has
};

OtherReplicas other_replicas(const View& view, const job::Spec& running) {
    OtherReplicas out;
    for (const auto& [slot, claims] : view.claims_of_job(running.name)) {
        for (const auto& [owner, claim] : claims) {
            const bool is_same = is_of(claim, running);
            out.of_other_template = out.of_other_template || (!is_same && is_live(claim.state));
            out.has_passed_trial = out.has_passed_trial || (is_same && stands(claim));
        }
    }
    return out;
}

// The pace, if failures of this replica are counted.
std::optional<Pace> monitored_pace(const View& view, const job::Spec& running) {
    const job::Spec* spec = view.spec(running.name);
    if (spec == nullptr || spec->template_gen != running.template_gen) return std::nullopt;
    const Pace pace = pace_of(view, *spec);
    if (!counts_stumbles(view, *spec, pace)) return std::nullopt;
    return pace;
}

}  // namespace

Duration trial_length(const View& view, const job::Spec& running) {
    const OtherReplicas others = other_replicas(view, running);
    if (!others.of_other_template) {
        const auto is_due = [&](const job::Spec* other) {
            return has_outdated_replicas(view, *other);
        };
        const bool has_next = std::ranges::any_of(turn_partners(view, running), is_due);
        return has_next ? update_pace(running).delay : Duration{};
    }
    const job::Spec* spec = view.spec(running.name);
    const Pace pace = pace_of(view, spec == nullptr ? running : *spec);
    // The old replicas of the first batch keep running for the whole monitor period.
    const bool is_first_batch = !others.has_passed_trial && monitored_pace(view, running);
    return is_first_batch ? std::max(pace.delay, pace.monitor) : pace.delay;
}

Duration unchecked_trial_length(const View& view, const Promise& promise) {
    const auto& replaces = promise.replaces;
    if (!replaces || replaces->kind != ReplaceKind::Moved) return {};
    if (!any_shared(promise.spec.container.ports)) return {};
    const auto& claims = view.claims_at(promise.slot);
    const auto old = claims.find({replaces->node, replaces->epoch});
    const bool serves =
        old != claims.end() && stands(old->second) && is_of(old->second, promise.spec);
    return serves ? kUncheckedMoveTrial : Duration{};
}

void ReplicaMonitor::begin(Instant now, const View& view, const job::Spec& running) {
    if (is_on_probation_) probation_ends_ = now + kProbation;
    const auto pace = monitored_pace(view, running);
    if (pace && pace->monitor > Duration{}) {
        ends_ = now + pace->monitor;
    } else {
        has_passed_ = true;
    }
}

bool ReplicaMonitor::expire(Instant now) {
    const bool ends_probation = probation_ends_ <= now;
    if (ends_probation) {
        probation_ends_ = kNever;
        is_on_probation_ = false;
    }
    if (ends_ > now) return ends_probation;
    ends_ = kNever;
    has_passed_ = true;
    return true;
}

void ReplicaMonitor::fail(const View& view, const job::Spec& running, const StatusText& why,
                          bool is_final) {
    const auto pace = monitored_pace(view, running);
    if (!pace || !stumble_.empty()) return;
    // After its own period, a replica is monitored until the last old replica is replaced.
    const bool is_over = has_passed_ && !is_on_probation_;
    if (is_over && !other_replicas(view, running).of_other_template) return;
    // Without update settings, a new replica may restart a few times before it is healthy.
    if (!pace->is_configured && !has_passed_ && !is_final) return;
    stumble_ = why.empty() ? own_words("it exited")
                           : StatusText{why.text.substr(0, kStumbleTextMax), why.code};
}

void ReplicaMonitor::restore(const Claim* published, const job::Spec& running) {
    // After a reload, the published claim is still that of the previous template.
    if (published == nullptr || !is_of(*published, running)) return;
    if (stumble_.empty()) stumble_ = {published->stumbled, published->stumbled_code};
}

}  // namespace shoal::placement
