// Jobs that every node has declined. Bids for them are asked for again when a node may have room,
// not at fixed times, so thousands of such jobs cost next to nothing.
//
// A node may have room when it joins or returns, when its facts change, or when a replica has ended
// there. Other reasons not to bid pass without any message. If a node gave such a reason, it is
// asked again every few seconds.
#include "node/base/mutant.h"
#include "placement/coordinator/coordinator.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// So many rounds come before a job rests. By then, replicas that were starting or ending at the
// first round have done so.
constexpr std::uint32_t kRoundsFirst = 8;
// A resting job is asked for again after this time at the latest, should a message have been lost;
// later if many jobs rest.
constexpr Duration kRest = std::chrono::minutes{2};
constexpr Duration kRestEach = std::chrono::seconds{1};
enum class Ends : std::uint8_t { ByItself, WithAnother, WhenTold };

// What has to happen before a node stops giving that reason.
Ends end_of(const Reason& reason) {
    switch (reason.filter) {
        case Filter::Cpu:
        case Filter::Memory:
        case Filter::Port:
        case Filter::PerNodeMax:
            return Ends::WithAnother;
        case Filter::Constraint:
        case Filter::Draining:
        case Filter::Privilege:
        case Filter::Bind:
        case Filter::Volume:
        case Filter::Unreachable:
            return Ends::WhenTold;
        case Filter::NoRuntime:
            return reason.detail == kNoRuntime ? Ends::WhenTold : Ends::ByItself;
        default:
            return Ends::ByItself;
    }
}

bool holds_room(ClaimState state) {
    return is_live(state) || state == ClaimState::Draining;
}

// As far as this node knows. The other node decides when it is asked.
bool may_have_place(const View& view, const NodeId& node, const job::Spec& spec) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end() || !view.is_present(node)) return false;
    const auto need = reserved(spec);
    const auto& has = facts->second.capacity;
    return facts->second.runtime && !facts->second.draining && need.cpu_milli <= has.cpu_milli &&
           need.memory_bytes <= has.memory_bytes && is_meant(spec, facts->second);
}

// If so, the explanation of the job is out of date when the node returns.
bool was_absent(const std::map<NodeId, Verdict>& verdicts, const NodeId& node) {
    const auto found = verdicts.find(node);
    return found != verdicts.end() &&
           std::ranges::count(found->second.reasons, Filter::Unreachable, &Reason::filter) != 0;
}

}  // namespace

// Whether the node has declined for a reason whose end this node will hear of.
bool Coordinator::has_declined(const Job& job, const NodeId& node) const {
    const auto found = job.verdicts.find(node);
    if (found == job.verdicts.end() || found->second.bids) return false;
    if (room_.is_newer(node, found->second.at)) return false;
    const auto& reasons = found->second.reasons;
    const auto any = [&](Ends ends) {
        return std::any_of(reasons.begin(), reasons.end(),
                           [&](const Reason& reason) { return end_of(reason) == ends; });
    };
    return any(Ends::WhenTold) || (any(Ends::WithAnother) && !any(Ends::ByItself));
}

void Coordinator::rest(Instant now, const std::string& name, Job& job, std::vector<Need> missing) {
    wake_from_rest(name, job);
    const auto& peers = view_.peers;
    const bool declined =
        job.failures > kRoundsFirst && has_declined(job, view_.self) &&
        std::all_of(peers.begin(), peers.end(), [&](const auto& peer) {
            return !present(peer.second.standing) || has_declined(job, peer.first);
        });
    if (!declined) return;
    const auto longest = kRest + kRestEach * static_cast<Duration::rep>(room_.resting());
    const auto half = static_cast<std::uint64_t>(longest.count()) / 2;
    const Duration wait = longest - Duration{static_cast<Duration::rep>(random_.below(half + 1))};
    job.rest = Rest{std::move(missing), now + wait};
    room_.add(name);
}

void Coordinator::wake_from_rest(const std::string& name, Job& job) {
    if (!std::exchange(job.rest, std::nullopt)) return;
    room_.remove(name);
}

// Whether the job goes on resting: the same replicas are missing, and no node has new room.
bool Coordinator::rests(Instant now, const Job& job, const std::vector<Need>& missing) {
    return job.rest && now < job.rest->until && job.rest->places.empty() &&
           job.rest->missing == missing;
}

// The nodes with new room, which alone are asked; empty: ask all.
std::set<NodeId> Coordinator::places_for(const std::string& name, Job& job) {
    std::set<NodeId> out;
    if (job.rest) out = std::move(job.rest->places);
    wake_from_rest(name, job);
    return out;
}

void Coordinator::claim_changed(Instant now, const ClaimSeen& seen) {
    const auto& of_slot = view_.claims_at(seen.slot);
    const auto before = of_slot.find({seen.node, seen.epoch});
    if (before == of_slot.end() || !holds_room(before->second.state)) return;
    if (seen.claim && holds_room((*seen.claim)->state)) return;
    if (SHOAL_MUTANT(MissRoom)) return;
    // The next replica must be offered that room before its predecessor has to stop first.
    if (frees_room_late(view_, before->second) && jobs_.find(seen.slot.job) != nullptr) {
        jobs_.change(seen.slot.job).failures = 0;
    }
    if (view_.is_present(seen.node)) room_.has_room(now, seen.node);
}

void Coordinator::facts_changed(Instant now, const NodeId& node) {
    if (SHOAL_MUTANT(MissNewFacts)) return;
    room_.has_room(now, node);
    wake_all();
}

void Coordinator::secret_changed(const std::string& name) {
    if (SHOAL_MUTANT(MissSecret)) return;
    Job& job = jobs_.change(name);
    wake_from_rest(name, job);
    job.failures = 0;  // A node that has not received the secret yet is asked again soon.
    wake(name);
}

void Coordinator::hear(Instant /*now*/, NodeId from, const Invitation& invitation, Effects& out) {
    if (view_.spec(invitation.job) == nullptr || !view_.is_present(from)) {
        out.push_back(Send{from, Withdrawal{invitation.job}});
        return;
    }
    Job& job = jobs_.change(invitation.job);
    job.places.invited(from);
    if (job.rest) job.rest->places.insert(from);
    job.look_at = Instant{};
}

void Coordinator::priorities_changed() {
    // An executor may learn of the change later, so a few rounds come before the next rest.
    constexpr std::uint32_t kRoundsCounted = kRoundsFirst - 2;
    for (const auto& [name, known] : jobs_.all()) {
        if (!known.rest && known.failures <= kRoundsCounted) continue;
        Job& job = jobs_.change(name);
        job.failures = std::min(job.failures, kRoundsCounted);
        if (job.rest) job.rest->until = job.look_at = Instant{};
    }
}

Instant Coordinator::queued_since(const std::string& job) const {
    const Job* found = jobs_.find(job);
    return found == nullptr ? kNever : found->places.queued_since();
}

void Coordinator::tell_of_room(Instant now) {
    room_.tell(now, [this](const std::string& name, const std::set<NodeId>& nodes) {
        const job::Spec* spec = view_.spec(name);
        std::set<NodeId> places;
        for (const NodeId& node : nodes) {
            if (spec != nullptr && (may_have_place(view_, node, *spec) ||
                                    was_absent(jobs_.find(name)->verdicts, node)))
                places.insert(node);
        }
        if (places.empty()) return false;
        Job& job = jobs_.change(name);
        job.rest->places.merge(places);
        job.look_at = Instant{};
        return true;
    });
}

}  // namespace shoal::placement
