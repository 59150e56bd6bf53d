// The probe cycle: SWIM section 3.1 with a stream beside the indirect probes; and probes made for
// others.
#include "membership/membership.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace shoal::membership {
namespace {

using std::chrono::milliseconds;

// A ping's fixed parts and the accusation it may carry leave this much for news.
constexpr std::size_t kNewsBudget = kDatagramBytesMax - 160;
constexpr std::size_t kRelaysMax = 64;  // forgotten oldest first, whatever peers ask of us
constexpr std::size_t kManyMembers = 16;
constexpr std::uint32_t kFollowerEvery = 3;
constexpr std::uint32_t kAbsentEvery = 2;
constexpr std::size_t kAbsentMax = 8;      // pings at once: what many losses may cost, for ever
constexpr std::size_t kReturningMax = 64;  // the same while they come back
constexpr std::uint32_t kGivenUpEvery = 64;
// A member that spoke within so many periods probably hears this node as well.
constexpr int kFreshPeriods = 5;
// After so many probes in a row without a message from anybody, this node hears nobody.
constexpr std::uint32_t kAloneAfter = 3;

std::uint16_t tenths_of_ms(Duration duration) {
    const auto tenths = std::max<Duration::rep>(1, duration / std::chrono::microseconds{100});
    return static_cast<std::uint16_t>(
        std::min<Duration::rep>(tenths, std::numeric_limits<std::uint16_t>::max()));
}

}  // namespace

// The time between two probes. It is a little longer in large clusters: there every member is still
// probed often enough, and probes are most of the traffic.
Duration Membership::period() const {
    const bool many = roster_.staying() >= kManyMembers;
    return awareness_.stretch(many ? config_.period * 5 / 4 : config_.period);
}

// The present member after that one in the order of ids; after the last comes the first.
const Entry* Membership::next_after(const NodeId& node) const {
    const auto place = [&](const Entry& entry) {
        const NodeId& its = entry.claim->about;
        return std::make_pair(its <= node, its);
    };
    const Entry* out = nullptr;
    for (const Entry& entry : roster_.entries()) {
        if (is_present(entry) && (out == nullptr || place(entry) < place(*out))) out = &entry;
    }
    return out;
}

// How long an answer may take. In a large cluster few members are asked twice, so the usual time of
// others is the best guess.
Duration Membership::answer_time(const Entry* of) const {
    const bool measured = of != nullptr && of->rtt != 0;
    const Duration usual = measured ? of->round_trip() : usual_round_trip_;
    if (usual == Duration{}) return config_.direct_timeout;
    return std::clamp<Duration>(usual * 3, milliseconds{50}, config_.direct_timeout);
}

const Entry* Membership::next_target() {
    // If all choose at random, one member in a hundred is left out five times in a row. So each
    // node also probes its successor regularly.
    if (roster_.staying() >= kManyMembers && periods_ % kFollowerEvery == 0)
        return next_after(self());
    const auto& all = roster_.entries();
    // Absent members are probed apart (look_for_the_absent), so that they do not delay the others.
    for (std::size_t tries = all.size() * 2; tries > 0; --tries) {
        const Entry& entry = all[rota_.next(all.size(), random_)];
        if (is_present(entry)) return &entry;
    }
    return nullptr;
}

void Membership::ping(const Claim& target, Sequence sequence, Effects& out) {
    Claims news;
    // Buddy (Lifeguard, IV-C): an accused member hears of it from every node that probes it.
    if (target.health != Health::Alive) news.push_back(without_proof(target));
    const Claims more = news_.take(kNewsBudget);
    news.insert(news.end(), more.begin(), more.end());
    out.push_back(Send{target.about, target.endpoint,
                       Ping{sequence, table_fingerprint(), std::move(news),
                            static_cast<std::uint8_t>(awareness_.score())}});
}

// Members that count as gone may be back, so a few of them are pinged every few periods, in turn.
// As soon as some answer, more are pinged at once: a cut that took many away heals for most of them
// at the same time. A certified death is known to all members, which share the work.
void Membership::look_for_the_absent(Instant now, Effects& out) {
    const std::size_t returned = std::exchange(absent_.returned, 0);
    absent_.at = kNever;
    if (SHOAL_MUTANT(NeverProbeUnreachable)) return;
    const bool also_given_up = periods_ % kGivenUpEvery == 0;
    const auto& all = roster_.entries();
    // The fewer members are present, the more each of them has to ping.
    const auto here = static_cast<std::size_t>(std::count_if(all.begin(), all.end(), is_present));
    const std::size_t gone = all.size() - here;
    const std::size_t most = returned > 0
                                 ? std::clamp(returned * 4, kAbsentMax, kReturningMax)
                                 : std::clamp<std::size_t>(2 * gone / (here + 1), 1, kAbsentMax);
    const bool also_certified = returned > 0 || random_.below(here + 1) < 2 * gone;
    std::vector<Claim> absent;
    for (std::size_t i = 0; i < all.size() && absent.size() < most; ++i) {
        const Entry& entry = all[(absent_.next + i) % all.size()];
        if (entry.excluded) continue;
        const bool left = entry.claim->health == Health::Left;
        if (is_present(entry) || (left && !(also_given_up && is_given_up(*entry.claim)))) continue;
        if (is_verdict(entry.claim->health) && !also_certified) continue;
        absent.push_back(*entry.claim);
        if (absent.size() == most) absent_.next = (absent_.next + i + 1) % all.size();
    }
    for (const Claim& claim : absent) {
        ping(claim, next_sequence_++, out);
    }
    // Perhaps there are enough witnesses for a certificate by now.
    if (absent.empty()) return;
    const Claim& one = absent[random_.below(absent.size())];
    // If a firewall blocks datagrams, only a connection finds the member.
    (void)probe_stream(one, Purpose::Probe, out);
    if (one.health != Health::Left && one.health != Health::AgentDown) {
        accuse(now, one.about, false, out);
    }
}

void Membership::start_probe(Instant now, Effects& out) {
    ++periods_;
    if (absent_.at == kNever && periods_ % kAbsentEvery == 0) look_for_the_absent(now, out);
    const Entry* target = next_target();
    if (target == nullptr) return;
    const Duration wait = answer_time(target);
    probe_ = Probe{.target = target->claim->about,
                   .sequence = next_sequence_++,
                   .started = now,
                   .ask_others_at = now + awareness_.stretch(wait),
                   // By then relays have reported that they got no answer.
                   .ends = now + awareness_.stretch(wait + config_.direct_timeout * 3 / 2)};
    ping(*target->claim, probe_->sequence, out);
    // The last connections to it failed: try one more.
    if (target->ping_only > 0) (void)probe_stream(*target->claim, Purpose::BrokenStream, out);
}

std::vector<const Entry*> Membership::some_present(std::size_t count, const NodeId& except) {
    std::vector<const Entry*> out;
    const auto& all = roster_.entries();
    if (all.empty()) return out;
    // In a large roster, random places are tried, which is cheap and fair enough. A small one is
    // walked through.
    const std::size_t tries = std::min(all.size(), count * 4 + 8);
    if (tries == all.size()) {
        for (const Entry& entry : all) {
            if (is_present(entry) && entry.claim->about != except) out.push_back(&entry);
        }
        random_.shuffle(std::span{out});
        if (out.size() > count) out.resize(count);
        return out;
    }
    for (std::size_t i = 0; i < tries && out.size() < count; ++i) {
        const Entry& entry = all[random_.below(all.size())];
        if (!is_present(entry) || entry.claim->about == except) continue;
        if (std::find(out.begin(), out.end(), &entry) == out.end()) out.push_back(&entry);
    }
    return out;
}

void Membership::ask_others(Instant now, Effects& out) {
    probe_->ask_others_at = kNever;
    const Entry* target = roster_.find(probe_->target);
    if (probe_->answered || target == nullptr) return;
    const auto fresh = [&](const Entry* entry) {
        return !entry->heard.is_never() && !one_way_.has_failed_challenge(entry->claim->about) &&
               now - entry->heard.instant() <= config_.period * kFreshPeriods;
    };
    // Members that spoke lately come first: after many losses hardly any other can help.
    const auto others = some_present(roster_.entries().size(), probe_->target);
    std::vector<const Entry*> relays;
    for (const bool lately : {true, false}) {
        for (const Entry* other : others) {
            if (relays.size() == config_.indirect_probes) break;
            if (fresh(other) == lately) relays.push_back(other);
        }
    }
    probe_->relays = relays.size();
    for (const Entry* relay : relays) {
        if (fresh(relay)) probe_->owing.push_back(relay->claim->about);
        out.push_back(Send{relay->claim->about, relay->claim->endpoint,
                           PingFor{probe_->target, probe_->sequence, target->claim->endpoint}});
    }
    probe_->others_owed = !probe_->owing.empty();
    probe_->stream_question = probe_stream(*target->claim, Purpose::Probe, out);
}

void Membership::finish_probe(Instant now, Effects& out) {
    if (!probe_) return;
    const Probe probe = *std::exchange(probe_, std::nullopt);
    if (probe.answered) {
        awareness_.better();
        unanswered_ = 0;
        Entry* target = roster_.find(probe.target);
        if (target != nullptr) target->link = probe.itself ? Reach::Answered : Reach::Silent;
        return;
    }
    // Relays that hear this node would have reported that the target does not answer. If such a
    // report is missing, this node's own health gets worse; if all have come, it gets better.
    // Relays that were silent before do not count, or the few survivors of a large loss would doubt
    // themselves for ever.
    if (!probe.owing.empty()) {
        awareness_.worse();
    } else if (probe.others_owed) {
        awareness_.better();
    }
    if (!probe.accused) accuse(now, probe.target, false, out);
    ++unanswered_;
    if (hears_nobody()) doubt_everybody(now);
}

bool Membership::hears_nobody() const {
    return unanswered_ >= kAloneAfter;
}

void Membership::probe_answered(Instant now, Effects& out) {
    probe_->answered = true;
    probe_->ask_others_at = probe_->ends = kNever;
    if (Entry* entry = roster_.find(probe_->target)) alive_again(now, *entry, out);
}

void Membership::hear(Instant now, const Receive& from, const Ack& ack, Effects& out) {
    learn_all(now, from, ack.news, out);
    Entry* speaker = roster_.find(from.from);
    if (speaker != nullptr) speaker->health = ack.health;
    const NodeId of = ack.of.value_or(from.from);
    const bool itself = of == from.from;
    one_way_.answered(roster_.find(of));
    if (itself && speaker != nullptr) pinged_instead(*speaker, ack.sequence, out);
    const auto examined = examinations_.find(of);
    if (examined != examinations_.end() && itself) {
        const auto& ours = examined->second.pings;
        if (std::find(ours.begin(), ours.end(), ack.sequence) != ours.end()) {
            found(now, of, Reach::Answered, out);
        }
    }
    if (probe_ && of == probe_->target && ack.sequence == probe_->sequence) {
        if (itself && !probe_->answered && speaker != nullptr) {
            const Duration sample = now - probe_->started;
            usual_round_trip_ = (usual_round_trip_ * 7 + sample) / 8;
            speaker->rtt =
                tenths_of_ms(speaker->rtt == 0 ? sample : (speaker->round_trip() * 7 + sample) / 8);
            datagrams_flow(*speaker, out);
        }
        probe_->itself |= itself;
        probe_answered(now, out);
        if (itself) compare_tables(now, from, ack.table, out);
        return;
    }
    const auto asked = relays_.find(ack.sequence);
    if (asked == relays_.end() || asked->second.target != of) return;
    const Relay relay = asked->second;
    relays_.erase(asked);
    out.push_back(Send{relay.asker, relay.asker_at,
                       Ack{of, relay.asker_sequence, 0, news_.take(kNewsBudget),
                           static_cast<std::uint8_t>(awareness_.score())}});
}

void Membership::hear(Instant now, const Receive& from, const Nack& nack, Effects& out) {
    if (!probe_ || nack.target != probe_->target || nack.sequence != probe_->sequence) return;
    std::erase(probe_->owing, from.from);
    if (probe_->relays == 0 || --probe_->relays > 0 || probe_->answered) return;
    // All relays have reported that the target does not answer: there is nothing more to wait for.
    probe_->accused = true;
    accuse(now, probe_->target, false, out);
}

void Membership::hear(Instant now, const Receive& from, const PingFor& request, Effects& out) {
    if (request.target == self()) return;
    if (relays_.size() == kRelaysMax) relays_.erase(relays_.begin());
    const Entry* known = roster_.find(request.target);
    Claim target{.about = request.target, .endpoint = request.endpoint};
    if (known != nullptr) target = *known->claim;
    const Sequence sequence = next_sequence_++;
    relays_.insert_or_assign(sequence, Relay{from.from, from.source, request.target,
                                             request.sequence, now + config_.direct_timeout});
    ping(target, sequence, out);
}

void Membership::give_nacks(Instant now, Effects& out) {
    for (auto at = relays_.begin(); at != relays_.end();) {
        if (at->second.nack_at > now) {
            ++at;
            continue;
        }
        const Relay& relay = at->second;
        out.push_back(Send{relay.asker, relay.asker_at, Nack{relay.target, relay.asker_sequence}});
        at = relays_.erase(at);
    }
}

void Membership::hear(Instant now, const Receive& from, const Ping& asked, Effects& out) {
    learn_all(now, from, asked.news, out);
    if (Entry* speaker = roster_.find(from.from)) speaker->health = asked.health;
    out.push_back(Send{from.from, from.source,
                       Ack{{},
                           asked.sequence,
                           table_fingerprint(),
                           news_.take(kNewsBudget),
                           static_cast<std::uint8_t>(awareness_.score())}});
    compare_tables(now, from, asked.table, out);
}

}  // namespace shoal::membership
