// This node as a witness: others ask it about a member they cannot reach, and it looks for itself
// and signs what it finds.
#include "membership/membership.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::membership {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Limits, however much peers ask.
constexpr std::size_t kExaminationsMax = 64;
constexpr std::size_t kAskersMax = 64;
// With a fifth of all packets lost, four pings all go unanswered once in sixty times.
constexpr std::size_t kPings = 4;
constexpr Duration kLastAnswerWait = milliseconds{150};
constexpr Duration kForgetAfter = seconds{2};

}  // namespace

void Membership::hear(Instant now, const Receive& from, const VoteRequest& request, Effects& out) {
    const Entry* known = roster_.find(request.target);
    const bool ourselves = request.target == self();
    const bool newer = known != nullptr && known->claim->incarnation > request.incarnation;
    if (ourselves || newer) {
        // The member's own claim is a better answer than a vote.
        out.push_back(
            Send{from.from, from.source, Gossip{{ourselves ? self_claim_ : known->claim}}});
        return;
    }
    const Examination::Asker asker{from.from, from.source, request.question};
    const auto running = examinations_.find(request.target);
    if (running != examinations_.end() && running->second.incarnation == request.incarnation) {
        Examination& one = running->second;
        const bool again =
            std::any_of(one.askers.begin(), one.askers.end(), [&](const Examination::Asker& other) {
                return other.node == asker.node && other.question == asker.question;
            });
        if (again && one.found) vote(request.target, one, asker, out);
        if (again) return;
        if (!one.found) {
            if (one.askers.size() < kAskersMax) one.askers.push_back(asker);
            return;
        }
        // An earlier finding says nothing about now: look again.
    } else if (running == examinations_.end() ? examinations_.size() == kExaminationsMax
                                              : !running->second.found) {
        return;  // The asker asks again; it cannot cut short a look for others.
    }
    const Endpoint at = known != nullptr ? known->claim->endpoint : request.endpoint;
    Examination& one =
        examinations_
            .insert_or_assign(request.target, Examination{.incarnation = request.incarnation,
                                                          .at = at,
                                                          .askers = {asker},
                                                          .ping_at = now,
                                                          .started = now})
            .first->second;
    const Claim target{.about = request.target, .incarnation = request.incarnation, .endpoint = at};
    (void)probe_stream(target, Purpose::Examination, out);
    examine(now, request.target, one, out);
    if (SHOAL_MUTANT(VoteUnseen)) found(now, request.target, Reach::Silent, out);
}

void Membership::examine(Instant now, const NodeId& node, Examination& one, Effects& out) {
    one.pings.push_back(next_sequence_);
    ping(Claim{.about = node, .incarnation = one.incarnation, .endpoint = one.at}, next_sequence_++,
         out);
    if (one.pings.size() < kPings) {
        one.ping_at = now + config_.examine_interval;
        return;
    }
    const Entry* known = roster_.find(node);
    const Duration usual = known == nullptr ? Duration{} : known->round_trip() * 3;
    one.ping_at = kNever;
    one.ends = now + std::max<Duration>(kLastAnswerWait, usual);
}

// A failed connection does not decide, even if it was refused: a firewall may let only datagrams
// pass, and pings are still on their way. After a refusal these get the usual time of an answer,
// and no more are sent.
void Membership::stream_examined(Instant now, const StreamProbed& probed, Effects& out) {
    if (probed.reach == Reach::Answered) return found(now, probed.peer, Reach::Answered, out);
    const auto running = examinations_.find(probed.peer);
    if (running == examinations_.end() || probed.reach == Reach::Silent) return;
    const Entry* known = roster_.find(probed.peer);
    if (known != nullptr && known->streams_blocked) return;  // Its firewall refuses, not its host.
    Examination& one = running->second;
    if (one.found) return;
    one.refused = true;
    one.ping_at = kNever;
    one.ends = std::min(one.ends, now + answer_time(known));
}

void Membership::follow_examinations(Instant now, Effects& out) {
    std::vector<std::pair<NodeId, std::optional<Reach>>> over;
    for (auto at = examinations_.begin(); at != examinations_.end();) {
        Examination& one = at->second;
        if (one.forget_at <= now) {
            at = examinations_.erase(at);
            continue;
        }
        if (one.ping_at <= now) examine(now, at->first, one, out);
        if (one.ends <= now) {
            over.emplace_back(at->first, one.refused ? Reach::Refused
                                                     : stalls_.judge(now, at->first, one.started));
        }
        ++at;
    }
    for (const auto& [node, reach] : over) {
        if (reach) {
            found(now, node, *reach, out);
        } else {
            examinations_.erase(node);  // A stalled agent gets no vote during its grace period.
        }
    }
}

void Membership::found(Instant now, const NodeId& node, Reach reach, Effects& out) {
    const auto running = examinations_.find(node);
    if (running == examinations_.end() || running->second.found) return;
    Examination& one = running->second;
    one.found = SHOAL_MUTANT(DenyAnswer) ? Reach::Silent : reach;
    one.ping_at = one.ends = kNever;
    one.forget_at = now + kForgetAfter;
    for (const Examination::Asker& asker : one.askers) {
        vote(node, one, asker, out);
    }
}

void Membership::vote(const NodeId& node, const Examination& one, const Examination::Asker& asker,
                      Effects& out) const {
    // A node whose own health is bad does not testify to silence.
    if (*one.found == Reach::Silent && !awareness_.may_accuse()) return;
    const Question question{asker.node, asker.question, node, one.incarnation};
    out.push_back(Send{asker.node, asker.at,
                       VoteReply{asker.question, sign_vote(question, *one.found, signer_)}});
}

}  // namespace shoal::membership
