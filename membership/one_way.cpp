// Members that reach this node but cannot be reached, such as a host behind NAT. Their messages end
// every suspicion, and they refute every verdict. So they would stay present, be chosen to
// coordinate jobs that they never receive, and ruin this node's health as relays that never answer.
#include "membership/membership.h"
#include "node/base/mutant.h"

namespace shoal::membership {
namespace {

// A member fails 20 pings and 5 connections, each sent just after it has spoken.
constexpr std::uint32_t kChallenges = 6;
constexpr std::uint32_t kPingsPerChallenge = 4;
constexpr Duration kChallengeTimeout = std::chrono::seconds{1};

}  // namespace

// The member has spoken. If its last probe has failed, it has to show that it also hears this node.
void Membership::challenge(Instant now, const Entry& entry, Effects& out) {
    const auto found = challenges_.find(entry.claim->about);
    if (found == challenges_.end() || now < found->second.next) return;
    if (SHOAL_MUTANT(TrustOneWayMembers)) return;
    found->second.next = now + kChallengeTimeout;
    if (found->second.count == kChallenges) {
        if (entry.finding != Finding::OneWay) awareness_.better();
        find_out(now, entry.claim->about, Finding::OneWay, out);
        return ping(*entry.claim, next_sequence_++, out);
    }
    // A member that has just returned usually answers a regular probe soon.
    if (++found->second.count == 1) return;
    (void)probe_stream(*entry.claim, Purpose::Probe, out);
    // These pings carry no news, because each item is sent only a few times.
    for (std::uint32_t i = 0; i < kPingsPerChallenge; ++i) {
        const auto health = static_cast<std::uint8_t>(awareness_.score());
        out.push_back(Send{entry.claim->about, entry.claim->endpoint,
                           Ping{next_sequence_++, table_fingerprint(), {}, health}});
    }
}

// The member has answered this node, one of its relays or a witness.
void Membership::reached(Instant now, const NodeId& node, Effects& out) {
    challenges_.erase(node);
    Entry* entry = roster_.find(node);
    if (entry == nullptr || entry->finding != Finding::OneWay) return;
    entry->finding = Finding::Silent;
    alive_again(now, *entry, out);
}

bool Membership::has_failed_challenge(const NodeId& node) const {
    const auto found = challenges_.find(node);
    return found != challenges_.end() && found->second.count > 2;
}

}  // namespace shoal::membership
