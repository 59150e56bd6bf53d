#include "chaos/forger.h"

#include "membership/proofs.h"

#include <iterator>
#include <utility>

namespace shoal::chaos {

// A word the subject never said, or a verdict that none but its accuser voted for.
void Forger::claim(const Machine& victim, const Machine& subject, const Machine& liar) {
    const auto known = victim.agent->membership().find(subject.id);
    if (!known) return;
    membership::Claim claim = known->claim;
    if (random_.below(2) == 0) {
        claim.incarnation += 1 + random_.below(10);
        claim.health = membership::Health::Alive;
        claim.accusation.reset();
        claim.word = membership::sign_word(claim, liar.signer);
    } else {
        const membership::Question question{liar.id, random_.next(), subject.id, claim.incarnation};
        claim.health = membership::Health::Dead;
        claim.accusation = membership::Accusation{
            liar.id,
            question.number,
            {membership::sign_vote(question, membership::Reach::Silent, liar.signer)}};
    }
    cluster_.feed(victim.host,
                  agent::Receive{.from = liar.id,
                                 .source = liar.endpoint,
                                 .channel = agent::Channel::Datagram,
                                 .message = membership::Message{membership::Gossip{{claim}}}});
}

// Sends a version of a key so high that nobody could write the key any more.
void Forger::entry(const Machine& victim, const Machine& liar) {
    const auto& keys = victim.agent->store().map().all();
    if (keys.empty()) return;
    const auto at = static_cast<std::ptrdiff_t>(random_.below(keys.size()));
    const store::Version last{.gen = store::kGenMax - 1,
                              .author = liar.id,
                              .submission = {random_.next(), random_.next()},
                              .body = to_blob("the last word")};
    const store::Entry forged{.key = std::next(keys.begin(), at)->first, .version = last};
    cluster_.feed(victim.host, agent::Receive{.from = liar.id,
                                              .source = liar.endpoint,
                                              .channel = agent::Channel::Stream,
                                              .message = store::Message{forged}});
}

// A log nobody may write but its owner, made longer: the head claims more than was ever signed, and
// what it names may be gone or invented.
void Forger::log(const Machine& victim, const Machine& owner, const Machine& liar) {
    const auto* log = victim.agent->store().log(owner.id);
    if (log == nullptr || log->empty()) return;
    store::Delta forged = log->delta_from(log->head().log_epoch, log->head().seq);
    forged.head.seq += 1 + random_.below(100);
    forged.signature = forged.head.signature;
    if (random_.below(2) == 0) {
        forged.records.push_back(
            {.key = "forged", .seq = forged.head.seq, .value = to_blob("by somebody else")});
    }
    cluster_.feed(victim.host, agent::Receive{.from = liar.id,
                                              .source = liar.endpoint,
                                              .channel = agent::Channel::Stream,
                                              .message = store::Message{std::move(forged)}});
}

}  // namespace shoal::chaos
