// From an unreachable member to a verdict: its witnesses decide. If too few of them can be heard,
// the member gets time to speak up instead.
#include "membership/membership.h"
#include "membership/suspicion.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::membership {
namespace {

using std::chrono::seconds;

// The most inquiries at once, should a switch break. Members left out are probed again later.
constexpr std::size_t kInquiriesMax = 64;
constexpr std::size_t kAccusersMax = 4;  // more shorten nothing
constexpr Duration kQuietFor = seconds{30};
constexpr Duration kCountEvery = seconds{1};
constexpr Duration kHandshakeWait = std::chrono::milliseconds{450};  // as long as a witness waits
// With so many probes under way, as after a large partition, suspects get none of their own.
constexpr std::size_t kOpenProbesMax = 256;

// What the accuser has found itself; nothing while a stalled agent has its grace period.
std::optional<Reach> own_finding(Instant now, const Inquiry& inquiry, const Stalls& stalls) {
    if (inquiry.refused) return Reach::Refused;
    return stalls.judge(now, inquiry.question.target, inquiry.started);
}

// Whether the claim about a stalled agent already says all that witnesses could confirm.
bool is_stall_known(Instant now, const Claim& claim, const Stalls& stalls) {
    const auto reach = stalls.judge(now, claim.about, now);
    return reach != Reach::Silent && claim.health >= (reach ? Health::AgentDown : Health::Suspect);
}

}  // namespace

// How many members count for a quorum: all that have not left, this node included, and dead ones
// for a while.
std::size_t Membership::electorate(Instant now) {
    if (electorate_.size > 0 && now - electorate_.counted < kCountEvery) return electorate_.size;
    const auto& all = roster_.entries();
    const auto others = std::count_if(all.begin(), all.end(), [&](const Entry& entry) {
        return SHOAL_MUTANT(CountThePresent) ? is_present(entry) : counts(entry, now);
    });
    electorate_ = {static_cast<std::size_t>(others) + 1, now};
    return electorate_.size;
}

void Membership::accuse(Instant now, const NodeId& node, bool refused, Effects& out) {
    Entry* entry = roster_.find(node);
    if (entry == nullptr || entry->excluded || entry->claim->health > Health::AgentDown) return;
    if (entry->claim->health == Health::AgentDown && refused) return;  // That is known.
    entry->link = refused ? Reach::Refused : Reach::Silent;
    one_way_.probe_failed(node);
    // A node whose local health is bad accuses nobody (Lifeguard), and neither does one that hears
    // nobody. A refusal, however, is not this node's fault.
    if (!refused && (!awareness_.may_accuse() || hears_nobody())) return;
    if (!refused && is_stall_known(now, *entry->claim, stalls_)) return;
    const Quorum quorum = quorum_of(electorate(now));
    if (quorum.needed == 0) {
        if (refused) {
            find_out(now, node, Finding::Refused, out);
        } else if (entry->finding == Finding::None) {
            suspect(now, *entry, out);
        }
        return;
    }
    const auto running = inquiries_.find(node);
    if (running != inquiries_.end()) {
        running->second.refused |= refused;
        return;
    }
    if (inquiries_.size() == kInquiriesMax) return;
    Inquiry inquiry{.question = {self(), random_.next(), node, entry->claim->incarnation},
                    .refused = refused,
                    .needed = quorum.needed,
                    .waiting_for = witnesses_of(*entry->claim, roster_, quorum, now),
                    .again_at = now + config_.vote_deadline / 2,
                    .ends = now + config_.vote_deadline,
                    .started = now};
    for (const Witness& witness : inquiry.waiting_for) {
        ask_witness(inquiry, witness.node, out);
    }
    inquiries_.insert_or_assign(node, std::move(inquiry));
}

void Membership::ask_witness(const Inquiry& inquiry, const NodeId& witness, Effects& out) {
    const Entry* entry = roster_.find(witness);
    const Entry* target = roster_.find(inquiry.question.target);
    if (entry == nullptr || target == nullptr) return;
    out.push_back(Send{witness, entry->claim->endpoint,
                       VoteRequest{inquiry.question.number, inquiry.question.target,
                                   inquiry.question.incarnation, target->claim->endpoint}});
}

void Membership::hear(Instant now, const Receive& from, const VoteReply& reply, Effects& out) {
    const auto found = std::find_if(inquiries_.begin(), inquiries_.end(), [&](const auto& one) {
        return one.second.question.number == reply.question;
    });
    if (found == inquiries_.end()) return;
    Inquiry& inquiry = found->second;
    const auto asked =
        std::find_if(inquiry.waiting_for.begin(), inquiry.waiting_for.end(),
                     [&](const Witness& witness) { return witness.node == from.from; });
    if (asked == inquiry.waiting_for.end()) return;
    if (signer_.id_of(reply.vote.witness) != from.from ||
        !is_signed(inquiry.question, reply.vote, signer_)) {
        return;
    }
    const bool elected = asked->elected;
    if (!SHOAL_MUTANT(CountVotesAgain)) inquiry.waiting_for.erase(asked);
    if (reply.vote.reach == Reach::Answered && !SHOAL_MUTANT(IgnoreAnsweredVote)) {
        // The target lives. That this node cannot reach it counts against its own health, unless
        // the target's host refuses connections.
        const NodeId target = inquiry.question.target;
        if (!inquiry.refused) awareness_.worse();
        inquiries_.erase(found);
        one_way_.answered(roster_.find(target));
        if (Entry* entry = roster_.find(target)) alive_again(now, *entry, out);
        return;
    }
    if (elected) {
        inquiry.elected.push_back(reply.vote);
    } else {
        ++inquiry.stood_in;
    }
    if (inquiry.elected.size() < inquiry.needed && !inquiry.waiting_for.empty()) return;
    const Inquiry done = std::move(inquiry);
    inquiries_.erase(found);
    if (done.elected.size() >= done.needed) {
        certify(now, done, out);
    } else {
        conclude_alone(now, done, out);
    }
}

void Membership::certify(Instant now, const Inquiry& inquiry, Effects& out) {
    const Entry* entry = roster_.find(inquiry.question.target);
    if (entry == nullptr || entry->claim->incarnation != inquiry.question.incarnation) return;
    const auto ours = own_finding(now, inquiry, stalls_);
    if (!ours) return conclude_alone(now, inquiry, out);
    const bool refused = ours == Reach::Refused ||
                         std::any_of(inquiry.elected.begin(), inquiry.elected.end(),
                                     [](const Vote& vote) { return vote.reach == Reach::Refused; });
    Claim verdict = *entry->claim;
    verdict.health = refused ? Health::AgentDown : Health::Dead;
    verdict.accusation = Accusation{self(), inquiry.question.number, inquiry.elected};
    verdict.accusation->votes.push_back(sign_vote(inquiry.question, *ours, signer_));
    take(now, std::move(verdict), true, out);
}

// Too few witnesses answered for a certificate. If enough of the members that can be heard agree,
// the target is unreachable to this node; else it is a suspect and gets time to speak up.
void Membership::conclude_alone(Instant now, const Inquiry& inquiry, Effects& out) {
    const NodeId& node = inquiry.question.target;
    const Entry* entry = roster_.find(node);
    if (entry == nullptr || entry->claim->incarnation != inquiry.question.incarnation) return;
    const auto ours = own_finding(now, inquiry, stalls_);
    if (ours == Reach::Refused) {
        find_out(now, node, Finding::Refused, out);
        return;
    }
    const auto& all = roster_.entries();
    const auto others = std::count_if(all.begin(), all.end(), [&](const Entry& one) {
        return is_present(one) && one.claim->about != node;
    });
    const Quorum around = quorum_of(static_cast<std::size_t>(others) + 2);
    if (ours && around.needed > 0 && inquiry.votes() >= around.needed) {
        find_out(now, node, Finding::Silent, out);
        // Tell the others on this side of a cut, so that each need not find out by itself.
        suspect(now, *entry, out);
    } else if (entry->finding == Finding::None && !hears_nobody()) {
        suspect(now, *entry, out);
    }
}

void Membership::follow_inquiries(Instant now, Effects& out) {
    std::vector<NodeId> due;
    for (auto& [node, inquiry] : inquiries_) {
        if (inquiry.ends <= now) due.push_back(node);
        if (inquiry.again_at > now) continue;
        inquiry.again_at = kNever;
        for (const Witness& witness : inquiry.waiting_for) {
            ask_witness(inquiry, witness.node, out);
        }
    }
    for (const NodeId& node : due) {
        const auto found = inquiries_.find(node);
        const Inquiry done = std::move(found->second);
        inquiries_.erase(found);
        conclude_alone(now, done, out);
    }
}

// Whether a certificate is valid. It needs signed votes on one question by the accuser and by as
// many different witnesses as this node would need itself. If the target was gone before this node
// came, some witnesses may be gone, too; then good signatures are enough, and a target that lives
// refutes the verdict.
bool Membership::holds(Instant now, const Claim& claim) {
    if (SHOAL_MUTANT(BelieveAnyVerdict)) return true;
    const Accusation& accusation = *claim.accusation;
    const Question question{accusation.accuser, accusation.question, claim.about,
                            claim.incarnation};
    const bool before_us = roster_.find(claim.about) == nullptr;
    std::set<NodeId> voted;
    std::size_t witnesses = 0;
    bool refused = false;
    for (const Vote& vote : accusation.votes) {
        const NodeId voter = signer_.id_of(vote.witness);
        const bool accuser = voter == accusation.accuser;
        if (vote.reach == Reach::Answered || voter == claim.about || !voted.insert(voter).second ||
            roster_.excludes(voter) || !is_signed(question, vote, signer_) ||
            !(before_us || may_vote(now, claim, voter, accuser))) {
            return false;
        }
        if (!accuser || SHOAL_MUTANT(LetAccuserVote)) ++witnesses;
        refused |= vote.reach == Reach::Refused;
    }
    const Quorum quorum = quorum_of(electorate(now));
    const bool enough = before_us ? witnesses > 0 : quorum.needed > 0 && witnesses >= quorum.needed;
    return enough && voted.contains(accusation.accuser) &&
           claim.health == (refused ? Health::AgentDown : Health::Dead);
}

bool Membership::may_vote(Instant now, const Claim& claim, const NodeId& voter, bool accuser) {
    const Entry* known = roster_.find(voter);
    if (known == nullptr && voter != self()) return false;
    const Zone zone = known == nullptr ? self_claim_->zone : known->claim->zone;
    return accuser || may_witness(claim, voter, zone, roster_, electorate(now));
}

// ---- where there are no witnesses

void Membership::suspect(Instant now, const Entry& entry, Effects& out) {
    Claim accused = *entry.claim;
    accused.health = Health::Suspect;
    accused.accusation = Accusation{.accuser = self()};
    learn(now, std::move(accused), out);
}

void Membership::Suspicion::end_at(Instant now, Instant end) {
    end = std::max(end, not_before);
    if (probed && end <= ends) return;  // The probe gets its full time.
    probed.reset();
    ends = end;
    probe_at = std::max(end - kHandshakeWait, now + Duration{1});
}

void Membership::give_time(Instant now, const Claim& suspect) {
    stalls_.accused(now, suspect.about);
    Suspicion& suspicion =
        suspicions_.try_emplace(suspect.about, Suspicion{.since = now}).first->second;
    if (suspect.accusation && suspicion.accusers.size() < kAccusersMax) {
        const NodeId& accuser = suspect.accusation->accuser;
        if (accuser == self() || roster_.find(accuser) != nullptr) {
            suspicion.accusers.insert(accuser);
        }
    }
    const std::size_t members = roster_.staying() + 1;
    const Duration shortest = suspicion_time(config_.suspicion_factor, members, config_.period);
    suspicion.end_at(now, suspicion.since + shrunk(shortest, suspicion.accusers.size(), members));
}

// This node hears nobody at all. All others become unreachable to it, whatever its own health.
// Nobody is accused, for nobody could be told.
void Membership::doubt_everybody(Instant now) {
    const Duration time =
        suspicion_time(config_.suspicion_factor, roster_.staying() + 1, config_.period);
    for (const Entry& entry : roster_.entries()) {
        if (!is_present(entry)) continue;
        Suspicion& one =
            suspicions_.try_emplace(entry.claim->about, Suspicion{.since = now}).first->second;
        one.end_at(now, std::min(one.ends, now + time));
    }
}

// Another node is heard again, so the fault was this node's own link. It said nothing about the
// others.
void Membership::believe_again(Instant now) {
    std::vector<Shared<Claim>> suspects;
    for (const auto& [node, suspicion] : std::exchange(suspicions_, {})) {
        const Entry* entry = roster_.find(node);
        if (entry != nullptr && entry->claim->health == Health::Suspect) {
            suspects.push_back(entry->claim);
        }
    }
    for (const auto& claim : suspects) {
        give_time(now, *claim);
    }
}

void Membership::expire_suspicions(Instant now, Effects& out) {
    std::vector<NodeId> due;
    for (const auto& [node, one] : suspicions_) {
        if ((one.probed ? one.ends : one.probe_at) <= now) due.push_back(node);
    }
    for (const NodeId& node : due) {
        Suspicion& one = suspicions_.at(node);
        const Entry* entry = roster_.find(node);
        if (entry == nullptr) {
            suspicions_.erase(node);
        } else if (!one.probed) {
            one.probed = now;
            one.ends = now + kHandshakeWait;
            if (questions_.size() < kOpenProbesMax)
                (void)probe_stream(*entry->claim, Purpose::Probe, out);
        } else if (const auto reach = stalls_.judge(now, node, *one.probed)) {
            suspicions_.erase(node);
            find_out(now, node, reach == Reach::Refused ? Finding::Refused : Finding::Silent, out);
        } else {
            stalls_.accused(now, node);
            one.not_before = stalls_.grace_ends(now, node);
            one.end_at(now, one.not_before);
            suspect(now, *entry, out);
        }
    }
}

// ---- first-hand findings

void Membership::find_out(Instant now, const NodeId& node, Finding finding, Effects& out) {
    Entry* entry = roster_.find(node);
    if (entry == nullptr || entry->claim->health == Health::Left) return;
    // The router in front of a member that still speaks may refuse connections.
    const bool has_ended = finding == Finding::Refused && now - entry->heard.instant() > kQuietFor;
    if (entry->finding == Finding::OneWay && !has_ended) return;
    const Standing before = standing_of(*entry);
    entry->finding = finding;
    if (finding != Finding::None) suspicions_.erase(node);
    if (standing_of(*entry) == before) return;
    if (standing_of(*entry) == Standing::Alive) entry->link = Reach::Answered;
    entry->since = Moment{now};
    report_change(*entry, before, out);
}

// The member has spoken, to this node or to one that it asked, so this node's own finding is void.
// What others say of its present incarnation stands until the member refutes it, and it is told so.
void Membership::alive_again(Instant now, Entry& entry, Effects& out) {
    if (entry.finding == Finding::OneWay) return;
    const NodeId node = entry.claim->about;
    const auto asked = inquiries_.find(node);
    // After a refusal, an older message may still be on its way.
    if (asked != inquiries_.end() && !asked->second.refused) inquiries_.erase(asked);
    if (entry.finding != Finding::None && !SHOAL_MUTANT(NeverForgive)) {
        ++absent_.returned;
        // Soon, even if this node's periods are long because its health is bad: perhaps its own
        // link was cut, and all are back.
        absent_.at = std::min(absent_.at, now + config_.period);
        find_out(now, node, Finding::None, out);
    }
    suspicions_.erase(node);
    stalls_.cleared(node);
    if (!is_accused(*entry.claim)) return;
    if (entry.claim->health == Health::Suspect) give_time(now, *entry.claim);
    const auto [last, first] = told_.try_emplace(node, now);
    if (!first && now - last->second < config_.period) return;
    last->second = now;
    out.push_back(Send{node, entry.claim->endpoint, Gossip{{without_proof(*entry.claim)}}});
}

}  // namespace shoal::membership
