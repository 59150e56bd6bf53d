#include "placement/addresses/arp_holder.h"

#include "node/base/mutant.h"
#include "node/base/rendezvous.h"
#include "placement/rules/address_status.h"

namespace shoal::placement {
namespace {

constexpr std::chrono::milliseconds kArpAnnounceEvery{1'000};
constexpr std::chrono::milliseconds kArpSilence{1'250};
constexpr std::chrono::milliseconds kArpProbeEvery{250};
constexpr std::uint64_t kArpJitterMs = 25;
constexpr std::uint32_t kArpProbes = 3;
constexpr std::uint32_t kArpRankMax = 8;
// Before MAC addresses decide, the better reasons to release an address get this long.
constexpr std::chrono::seconds kArpRivalWait{2};
constexpr std::chrono::seconds kArpAnswerKept{4};
constexpr std::chrono::seconds kArpRequestKept{10};
constexpr std::chrono::seconds kArpConflictProbeEvery{5};

bool has_mac(const AddressState& state, MacAddress mac) {
    return std::ranges::find(state.macs, mac) != state.macs.end();
}

// A host that has joined again has two node IDs, of which the present one counts.
std::optional<NodeId> node_with_mac(const AddressStep& step, MacAddress mac) {
    std::optional<NodeId> out;
    for (const auto& [node, state] : step.address.nodes) {
        if (has_mac(state, mac) && (!out || step.view.is_present(node))) out = node;
    }
    return out;
}

std::string mac_text(MacAddress mac) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string out;
    for (unsigned shift = 48; shift > 0; shift -= 4) {
        if (shift % 8 == 0 && !out.empty()) out += ':';
        out += kDigits.at((mac >> (shift - 4)) & 15U);
    }
    return out;
}

// Whether this node takes the address from that holder although it answers.
bool should_replace(const AddressStep& step, const NodeId& holder) {
    if (!step.own.fit) return false;
    if (step.view.is_present(holder)) return step.address.nodes.at(holder).yields;
    if (SHOAL_MUTANT(TakeByMembership)) return true;
    const auto peer = step.view.peers.find(holder);
    const bool is_dead = peer != step.view.peers.end() && peer->second.standing == Standing::Dead;
    return is_dead && step.view.reaches_majority() && !SHOAL_MUTANT(KeepDeadHolder);
}

}  // namespace

void ArpHolder::start(const AddressStep& step) {
    step.own.holds = false;
    listen(step);
    if (step.host.is_configured) take(step);
}

void ArpHolder::listen(const AddressStep& step) {
    probes_ = 0;
    next_packet_ = step.now + kArpSilence;
}

void ArpHolder::take(const AddressStep& step) {
    step.own.holds = true;
    next_packet_ = step.now;
    expires_ = step.now + kAddressLifetime;
    rival_until_ = {};
}

void ArpHolder::release(const AddressStep& step) {
    step.own.holds = false;
    requested_until_ = {};
    step.out.push_back({AddressEffect::Kind::Remove});
    listen(step);
}

void ArpHolder::advance(const AddressStep& step) {
    AddressState& own = step.own;
    const bool must_release = step.now >= expires_ || step.view.excluded ||
                              !step.host.obstacle.empty() ||
                              (own.yields && SHOAL_MUTANT(ReleaseFirst));
    if (own.holds && must_release) release(step);
    // A holder that is no longer a candidate keeps the address until it is taken or expires.
    if (!own.candidate) listen(step);
    if (!own.holds && step.now >= next_packet_) probe(step);
    if (own.holds && step.now >= next_packet_) hold(step);

    if (own.requested &&
        address_status(step.view, step.address).holders == std::vector{step.view.self}) {
        requested_until_ = {};
    }
    own.requested = step.now < requested_until_;
    own.answered = !own.holds && step.now < answered_until_;
    own.foreign.clear();
    if (step.host.is_configured_by_other) {
        own.foreign = "the host of " + step.view.name_of(step.view.self);
    } else if (step.now < stranger_until_ && !node_with_mac(step, stranger_)) {
        own.foreign = "the host " + mac_text(stranger_);
    }
}

// It counts probes instead of time, so an agent that was stalled takes nothing.
void ArpHolder::probe(const AddressStep& step) {
    const std::uint32_t rank = std::min(step.rank(false), kArpRankMax) + (step.own.fit ? 0 : 1);
    if (probes_ >= kArpProbes + 2 * rank) return take(step);
    ++probes_;
    step.out.push_back({AddressEffect::Kind::Probe});
    const auto jitter = rendezvous_score(step.name, step.view.self) % kArpJitterMs;
    next_packet_ = step.now + kArpProbeEvery - std::chrono::milliseconds{static_cast<int>(jitter)};
}

void ArpHolder::hold(const AddressStep& step) {
    const bool is_silent = SHOAL_MUTANT(AnnounceOnce) && expires_ != step.now + kAddressLifetime;
    step.out.push_back({is_silent ? AddressEffect::Kind::Configure : AddressEffect::Kind::Announce,
                        SHOAL_MUTANT(EndlessLifetime) ? Duration{} : kAddressLifetime});
    expires_ = step.now + kAddressLifetime;
    next_packet_ = step.now + kArpAnnounceEvery;
    // A foreign host with the address may be silent until it is asked.
    if (step.now < next_conflict_probe_) return;
    next_conflict_probe_ = step.now + kArpConflictProbeEvery;
    step.out.push_back({AddressEffect::Kind::Probe});
}

void ArpHolder::hear(const AddressStep& step, const ArpHeard& packet) {
    if (has_mac(step.own, packet.sender)) return;
    const auto member = node_with_mac(step, packet.sender);
    // Only one stranger is remembered, so forged packets cannot cause a stream of facts.
    if (!member && (step.now >= stranger_until_ || stranger_ == packet.sender)) {
        stranger_ = packet.sender;
        stranger_until_ = step.now + 2 * kArpConflictProbeEvery + kArpAnnounceEvery;
    }
    answered_until_ = step.now + kArpAnswerKept;
    if (!step.own.holds) {
        if (!member || !should_replace(step, *member)) listen(step);
    } else if (packet.is_announcement) {
        if (loses_to(step, packet.sender)) return release(step);
        // The clients have just learned the rival's MAC address.
        next_packet_ = std::min(next_packet_, step.now + kArpProbeEvery);
    }
}

bool ArpHolder::loses_to(const AddressStep& step, MacAddress rival) {
    if (step.own.requested) return false;
    if (step.own.yields || !step.view.reaches_half()) return true;
    const auto member = node_with_mac(step, rival);
    if (member && step.view.is_present(*member) && step.address.nodes.at(*member).requested) {
        return true;
    }
    if (member && should_replace(step, *member)) return false;
    if (step.now >= rival_until_) rival_since_ = step.now;
    rival_until_ = step.now + kArpAnswerKept;
    // A rival that stays despite its higher MAC address knows more, or does not hear this node.
    const bool is_lower = !step.own.macs.empty() && step.own.macs.front() < rival;
    return step.now >= rival_since_ + (is_lower ? 3 : 1) * kArpRivalWait;
}

Result<void> ArpHolder::take_on_request(const AddressStep& step) {
    if (step.own.holds) return {};
    const auto status = address_status(step.view, step.address);
    if (!status.foreign.empty()) return fail(Errc::Conflict, address_conflict(step.view, status));
    if (!status.holder) return fail(Errc::Conflict, "the nodes are still choosing its holder");
    if (!step.view.is_present(*status.holder)) {
        return fail(Errc::Conflict, step.view.name_of(*status.holder) +
                                        " still holds it, and its agent does not respond");
    }
    requested_until_ = step.now + kArpRequestKept;
    take(step);
    return {};
}

void ArpHolder::stop(const AddressStep& step) {
    if (!step.own.holds || step.now >= expires_) return;
    const bool is_leaving =
        step.own.yields && can_hand_over(step.view, step.address, step.view.self);
    if (is_leaving || !step.own.candidate) return release(step);
    step.out.push_back({AddressEffect::Kind::Configure, kAddressLifetimeAtStop});
}

}  // namespace shoal::placement
