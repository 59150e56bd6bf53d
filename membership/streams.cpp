// Connections as evidence: a broken one leads to a check, and an opened one shows whether the peer
// answers.
#include "membership/membership.h"

#include <algorithm>
#include <utility>

namespace shoal::membership {
namespace {

using std::chrono::seconds;

constexpr std::size_t kQuestionsMax = 1024;
constexpr Duration kBreakCheckEvery = seconds{1};
// So many failures in a row before people are told of a firewall.
constexpr std::uint8_t kNoticeAfter = 5;

void note_handshake(Instant now, const StreamProbed& probed, const Entry* entry, Stalls& stalls) {
    stalls.probed(now, probed);
    // This node may have missed the suspicion, or a new process may hang as it starts.
    if (probed.connected && entry != nullptr && !is_present(*entry)) {
        stalls.accused(now, probed.peer);
    }
}

}  // namespace

std::uint64_t Membership::probe_stream(const Claim& target, Purpose purpose, Effects& out) {
    if (questions_.size() == kQuestionsMax) questions_.erase(questions_.begin());
    questions_[next_question_] = {target.about, target.incarnation, purpose};
    out.push_back(ProbeStream{target.about, target.endpoint, next_question_});
    return next_question_++;
}

void Membership::on(Instant now, const StreamBroken& broken, Effects& out) {
    const Entry* entry = roster_.find(broken.peer);
    if (!speaking_ || entry == nullptr || !is_present(*entry)) return;
    // Connections to it always fail; its probes notice when one works again.
    if (entry->streams_blocked) return;
    const auto [last, first] = break_checked_.try_emplace(broken.peer, now);
    if (!first && now - last->second < kBreakCheckEvery) return;
    last->second = now;
    (void)probe_stream(*entry->claim, Purpose::BrokenStream, out);
}

void Membership::on(Instant now, const StreamProbed& probed, Effects& out) {
    const auto asked = questions_.find(probed.question);
    if (!speaking_ || asked == questions_.end() || asked->second.peer != probed.peer) return;
    Entry* entry = roster_.find(probed.peer);
    note_handshake(now, probed, entry, stalls_);
    if (probed.interim) return;
    const StreamQuestion question = asked->second;
    questions_.erase(asked);
    if (question.purpose == Purpose::Examination) return stream_examined(now, probed, out);
    if (entry == nullptr) return;
    const bool of_probe = probe_ && probe_->stream_question == probed.question;
    // For a present member, pings decide what its link is like.
    if (probed.reach == Reach::Answered || !is_present(*entry)) entry->link = probed.reach;
    switch (probed.reach) {
        case Reach::Answered:
            streams_flow(*entry, out);
            one_way_.answered(entry);
            if (of_probe) {
                if (!probe_->answered) stream_answered(probed, *entry, out);
                probe_->itself = true;
                probe_answered(now, out);
            }
            alive_again(now, *entry, out);
            tell_by_stream(now, probed, *entry, out);
            break;
        case Reach::Refused:
            // Else it has come back meanwhile.
            if (question.incarnation != entry->claim->incarnation) break;
            if (of_probe && !entry->streams_blocked) probe_.reset();
            not_connected(now, *entry, true, out);
            break;
        case Reach::Silent: {
            // The agent was down already, and now its host is silent, too: its containers are gone
            // with it.
            const bool host_too = standing_of(*entry) == Standing::AgentDown &&
                                  question.incarnation == entry->claim->incarnation &&
                                  stalls_.judge(now, probed.peer, now) == Reach::Silent;
            // Without witnesses, this node's own finding changes.
            if (host_too && entry->finding == Finding::Refused) {
                find_out(now, probed.peer, Finding::Silent, out);
            }
            if (host_too || question.purpose == Purpose::BrokenStream) {
                not_connected(now, *entry, false, out);
            }
            break;
        }
    }
}

// No connection came about. Either the process is gone, or a firewall lets only datagrams pass: a
// ping shows which.
void Membership::not_connected(Instant now, const Entry& entry, bool refused, Effects& out) {
    if (entry.streams_blocked) return;
    const NodeId node = entry.claim->about;
    if (!is_present(entry)) return accuse(now, node, refused, out);
    const auto [at, first] = unconnected_.try_emplace(node);
    Unconnected& one = at->second;
    one.refused |= refused;
    if (!first) return;
    one.incarnation = entry.claim->incarnation;
    one.ping = next_sequence_++;
    one.ends =
        now + awareness_.stretch(std::max<Duration>(answer_time(&entry), entry.round_trip() * 3));
    ping(*entry.claim, one.ping, out);
}

void Membership::accuse_the_unconnected(Instant now, Effects& out) {
    for (auto at = unconnected_.begin(); at != unconnected_.end();) {
        if (at->second.ends > now) {
            ++at;
            continue;
        }
        const auto [node, one] = *at;
        at = unconnected_.erase(at);
        const Entry* entry = roster_.find(node);
        // Else it has come back meanwhile.
        const bool same = entry != nullptr && entry->claim->incarnation == one.incarnation;
        if (same) accuse(now, node, one.refused, out);
    }
}

// The member answered the ping. After some such cases people are told to look at the firewall.
void Membership::pinged_instead(Entry& entry, Sequence answered, Effects& out) {
    const auto asked = unconnected_.find(entry.claim->about);
    if (asked == unconnected_.end() || asked->second.ping != answered) return;
    unconnected_.erase(asked);
    if (++entry.ping_only < kNoticeAfter) return;
    entry.streams_blocked = true;
    out.push_back(Notice{NoticeKind::StreamsBlocked, entry.claim->about, entry.claim->endpoint});
}

void Membership::streams_flow(Entry& entry, Effects& out) {
    entry.ping_only = 0;
    if (!entry.streams_blocked) return;
    entry.streams_blocked = false;
    out.push_back(Notice{NoticeKind::StreamsFlow, entry.claim->about, entry.claim->endpoint});
}

void Membership::datagrams_flow(Entry& entry, Effects& out) {
    entry.stream_only = 0;
    if (!entry.datagrams_blocked) return;
    entry.datagrams_blocked = false;
    out.push_back(Notice{NoticeKind::DatagramsFlow, entry.claim->about, entry.claim->endpoint});
}

// The member answers on a stream, but no datagram came back. After some such cases people are told
// to look at the firewall.
void Membership::stream_answered(const StreamProbed& probed, Entry& entry, Effects& out) {
    if (entry.heard_us != probed.heard_our_datagrams) entry.stream_only = 0;
    entry.heard_us = probed.heard_our_datagrams;
    if (entry.stream_only < kNoticeAfter && ++entry.stream_only == kNoticeAfter) {
        const auto kind = probed.heard_our_datagrams ? NoticeKind::DatagramsInBlocked
                                                     : NoticeKind::DatagramsOutBlocked;
        out.push_back(Notice{kind, entry.claim->about, entry.claim->endpoint});
        entry.datagrams_blocked = true;
    }
}

// An accused member that datagrams do not reach is told by stream, so that it can refute. Its
// answer is asked for by stream as well.
void Membership::tell_by_stream(Instant now, const StreamProbed& probed, const Entry& entry,
                                Effects& out) {
    if (!is_accused(*entry.claim)) return;
    if (!probed.heard_our_datagrams) {
        out.push_back(
            SendStream{probed.peer, entry.claim->endpoint, Gossip{{without_proof(*entry.claim)}}});
    }
    ask_for_table(now, probed.peer, false, out);
}

}  // namespace shoal::membership
