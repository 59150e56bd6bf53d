#include "placement/addresses/provider_holder.h"

#include "node/base/mutant.h"
#include "placement/model/delays.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kProviderGetEvery = std::chrono::minutes{1};
constexpr Duration kProviderCheckEvery = std::chrono::hours{1};  // on the other candidates
constexpr Duration kProviderCallsApart = std::chrono::seconds{1};
constexpr Duration kProviderRetryFirst = std::chrono::seconds{5};
constexpr Duration kTargetAbsenceMin = std::chrono::seconds{5};
constexpr Duration kAddressTakeoverPauseFirst = std::chrono::seconds{30};
constexpr Duration kAddressTakeoverPauseMax = std::chrono::minutes{15};
constexpr std::size_t kFormerTargetsMax = 64;

// A host that has joined again has two node IDs, of which the present one counts.
std::optional<NodeId> node_with_target(const AddressStep& step) {
    std::optional<NodeId> out;
    for (const auto& [node, state] : step.address.nodes) {
        if (state.target == step.own.points_to && (!out || step.view.is_present(node))) out = node;
    }
    return out;
}

bool is_target_lost(const AddressStep& step, const NodeId& node) {
    const auto found = step.view.peers.find(node);
    if (found == step.view.peers.end()) return true;
    const PeerView& peer = found->second;
    const Duration delay = delay_of(Delays{}, peer.standing, peer.announced, step.view.members());
    return step.now - peer.since >= std::max(delay, kTargetAbsenceMin);
}

// The first candidate watches the provider, and so does a node that seems to be the target.
bool watches_provider(const AddressStep& step) {
    if (step.own.holds || (step.own.candidate && step.rank(true) == 0)) return true;
    return std::ranges::any_of(step.address.nodes, [&](const auto& other) {
        return step.view.is_present(other.first) && other.second.points_to == step.own.target;
    });
}

}  // namespace

void ProviderHolder::start(const AddressStep& step) {
    if (step.own.foreign.empty()) targets_.insert(step.own.points_to);
}

bool ProviderHolder::is_foreign(const std::string& target) const {
    return !target.empty() && !targets_.contains(target);
}

void ProviderHolder::follow_members(const AddressStep& step) {
    const AddressState& own = step.own;
    if (targets_.size() > step.address.nodes.size() + kFormerTargetsMax) {
        std::erase_if(targets_, [&](const auto& target) { return target != own.points_to; });
    }
    targets_.insert(own.target);
    for (const auto& [node, state] : step.address.nodes) {
        targets_.insert(state.target);
    }
    // Without an absent candidate, there is no partition in which the address could go back and
    // forth.
    const auto is_present = [&](const auto& other) { return step.view.is_present(other.first); };
    if (std::ranges::all_of(step.address.nodes, is_present))
        next_takeover_ = std::min(next_takeover_, step.now);
}

void ProviderHolder::advance(const AddressStep& step) {
    follow_members(step);
    AddressState& own = step.own;
    own.holds = !own.target.empty() && own.points_to == own.target;
    const bool reports = is_foreign(own.points_to) && own.fit && watches_provider(step);
    own.foreign = reports ? "'" + own.points_to + "', which is not the target of any node" : "";

    if (step.view.excluded) {
        if (step.host.is_configured) step.out.push_back({AddressEffect::Kind::Remove});
        return;
    }
    // After a reboot, the holder must not depend on the provider's API.
    const bool needs_address = own.holds || (own.candidate && is_working_);
    if (needs_address && !step.host.is_configured && !step.host.is_configured_by_other) {
        step.out.push_back({AddressEffect::Kind::Configure});
    }
    if (call_ != Call::None) return;
    if (std::exchange(is_requested_, false)) return begin(step, Call::Set);
    if (should_get(step)) begin(step, Call::Get);
}

bool ProviderHolder::should_get(const AddressStep& step) {
    if (!step.own.candidate && !step.own.holds) return false;
    if (!is_working_) return step.now >= retry_at_;
    const Duration age = step.now - called_at_;
    if (age < kProviderCallsApart) return false;
    if (!watches_provider(step)) {
        candidates_.clear();
        return age >= kProviderCheckEvery;
    }
    Candidates current;
    for (const auto& [node, state] : step.address.nodes) {
        current.emplace_back(node, step.view.is_present(node), state.fit, state.points_to);
    }
    return std::exchange(candidates_, current) != current || should_set(step) ||
           (age >= kProviderGetEvery && !SHOAL_MUTANT(GetOnlyOnChange));
}

bool ProviderHolder::should_set(const AddressStep& step) const {
    const AddressState& own = step.own;
    if (!own.candidate || !step.host.is_settled || step.rank(true) != 0) return false;
    if (own.points_to == own.target || is_foreign(own.points_to)) return false;
    const bool is_witnessed = step.view.reaches_majority() || SHOAL_MUTANT(SetInMinority);
    if (!is_witnessed && !step.address.spec.value().unwitnessed) return false;
    const auto holder = node_with_target(step);
    if (holder && step.view.is_present(*holder)) {
        return step.address.nodes.at(*holder).yields && !own.yields;
    }
    return (is_witnessed || step.now >= next_takeover_) &&
           (!holder || is_target_lost(step, *holder));
}

void ProviderHolder::begin(const AddressStep& step, Call call) {
    call_ = call;
    step.out.push_back({call == Call::Set ? AddressEffect::Kind::Set : AddressEffect::Kind::Get});
}

void ProviderHolder::back_off(const AddressStep& step, const std::string& error) {
    is_working_ = false;
    problem_ = "cannot use the provider: " + error;
    retry_pause_ = std::clamp(2 * retry_pause_, kProviderRetryFirst, kProviderGetEvery);
    retry_at_ = step.now + retry_pause_;
}

// Only an absent member may take the address back, from the other side of a partition.
void ProviderHolder::count_takeover(const AddressStep& step) {
    const auto former = node_with_target(step);
    if (!former || step.view.is_present(*former)) return;
    if (step.now > next_takeover_ + kAddressTakeoverPauseMax) takeover_pause_ = {};
    takeover_pause_ =
        std::clamp(2 * takeover_pause_, kAddressTakeoverPauseFirst, kAddressTakeoverPauseMax);
    next_takeover_ = step.now + takeover_pause_;
}

void ProviderHolder::answered(const AddressStep& step, const Result<std::string>& result) {
    const Call call = std::exchange(call_, Call::None);
    if (call == Call::None) return;
    called_at_ = step.now;
    if (!result) return back_off(step, result.error().detail);
    if (call == Call::Set) {
        count_takeover(step);
        return begin(step, Call::ReadBack);
    }
    step.own.points_to = *result;
    if (call == Call::ReadBack && *result != step.own.target) {
        return back_off(
            step, "after 'set', it reports '" + *result + "' instead of '" + step.own.target + "'");
    }
    // Only a fresh reading leads to a Set. The problem of an earlier Set stays until it ends.
    if (should_set(step)) return begin(step, Call::Set);
    is_working_ = true;
    problem_.clear();
    retry_pause_ = {};
}

}  // namespace shoal::placement
