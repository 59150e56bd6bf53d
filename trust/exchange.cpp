#include "trust/exchange.h"

#include <algorithm>
#include <span>

namespace shoal::trust {
namespace {

// The most answers per second to all nodes that are not members.
constexpr std::size_t kAnswersMax = 64;

std::uint64_t short_hash(const Digest& hash) {
    std::uint64_t out = 0;
    for (std::size_t i = 0; i < 8; ++i) {
        out = (out << 8U) | hash.bytes[i];
    }
    return out;
}

}  // namespace

Inventory Exchange::inventory() const {
    Inventory out{.fingerprint = fingerprint_, .line = list_.line()};
    for (const auto& [hash, index] : list_.hashes()) {
        out.records.push_back(short_hash(hash));
    }
    return out;
}

std::vector<Records> Exchange::missing(const Inventory& theirs) const {
    if (!theirs.records.empty() && theirs.line != list_.line()) return {};
    const std::set<std::uint64_t> known(theirs.records.begin(), theirs.records.end());
    std::set<std::size_t> indexes;
    for (const auto& [hash, index] : list_.hashes()) {
        if (!known.contains(short_hash(hash)) && !withheld_.contains(index)) indexes.insert(index);
    }
    std::vector<Records> out;
    std::size_t bytes = 0;
    for (const std::size_t index : indexes) {
        const Signed& record = list_.records()[index].record;
        if (out.empty() || bytes + record.size() > kRecordBytesMax) {
            out.emplace_back();
            bytes = 0;
        }
        bytes += record.size();
        out.back().records.push_back(record);
    }
    return out;
}

std::vector<NodeId> Exchange::disputes() const {
    std::vector<NodeId> out;
    for (const auto& [peer, difference] : differing_) {
        if (difference.last - difference.first >= kDisputeAfter) out.push_back(peer);
    }
    return out;
}

Instant Exchange::wakeup() const {
    return !list_.exists() || (present_.empty() && differing_.empty()) ? kNever : round_at_;
}

void Exchange::list_changed(const Digest& fingerprint) {
    if (std::exchange(fingerprint_, fingerprint) == fingerprint) return;
    agreeing_.clear();
    differing_.clear();
}

void Exchange::announce(std::size_t index, bool confirm, Effects& out) const {
    Records message;
    message.records.push_back(list_.records()[index].record);
    for (const NodeId& peer : present_) {
        out.push_back(Send{.to = peer, .message = message});
        // The peer may lack earlier records, without which it rejects this one.
        out.push_back(Send{.to = peer, .message = Summary{fingerprint_, confirm}});
    }
}

void Exchange::gossip(std::size_t peers, Effects& out) {
    std::vector<NodeId> chosen(present_.begin(), present_.end());
    random_.shuffle(std::span<NodeId>{chosen});
    chosen.resize(std::min(chosen.size(), peers));
    for (const NodeId& peer : chosen) {
        out.push_back(Send{.to = peer, .message = Summary{fingerprint_, false}});
    }
}

void Exchange::release(std::size_t durable, Effects& out) {
    while (!withheld_.empty() && *withheld_.begin() < durable) {
        announce(*withheld_.begin(), false, out);
        withheld_.erase(withheld_.begin());
    }
}

void Exchange::tick(Instant now, Effects& out) {
    if (wakeup() > now) return;
    round_at_ = now + kExchangeEvery;
    gossip(1, out);
    for (const auto& [peer, difference] : differing_) {
        out.push_back(Send{.to = peer, .message = Summary{fingerprint_, true}});
    }
}

void Exchange::peer_changed(const PeerChanged& changed, Effects& out) {
    if (changed.standing == Standing::Left) differing_.erase(changed.peer);
    if (!present(changed.standing)) {
        present_.erase(changed.peer);
    } else if (present_.insert(changed.peer).second && list_.exists()) {
        out.push_back(Send{.to = changed.peer, .message = Summary{fingerprint_, false}});
    }
}

// Only members count, or a revoked node could raise a dispute for ever.
void Exchange::compare(Instant now, const NodeId& peer, const Digest& theirs) {
    if (!list_.is_member(peer)) return;
    if (theirs == fingerprint_) {
        agreeing_.insert(peer);
        differing_.erase(peer);
        return;
    }
    agreeing_.erase(peer);
    const auto [at, is_new] = differing_.try_emplace(peer);
    if (is_new || at->second.fingerprint != theirs) at->second = {theirs, now, now};
    at->second.last = now;
}

// The sender may not know that it is excluded, or this node may lack the sender's admission.
void Exchange::dropped(Instant now, const Dropped& dropped, Effects& out) {
    if (!may_answer(now, dropped.from, Trigger::Dropped)) return;
    out.push_back(Send{dropped.from, dropped.source, Summary{fingerprint_, false}});
}

void Exchange::hear(Instant now, const Receive& from, const Summary& summary, Effects& out) {
    compare(now, from.from, summary.fingerprint);
    const bool differs = summary.fingerprint != fingerprint_;
    if (!(differs || summary.confirm) || !may_answer(now, from.from, Trigger::Summary)) return;
    out.push_back(Send{from.from, from.source,
                       differs ? Message{inventory()} : Message{Summary{fingerprint_, false}}});
}

void Exchange::hear(Instant now, const Receive& from, const Inventory& theirs, Effects& out) {
    compare(now, from.from, theirs.fingerprint);
    if (!may_answer(now, from.from, Trigger::Inventory)) return;
    for (Records& records : missing(theirs)) {
        out.push_back(Send{from.from, from.source, std::move(records)});
    }
    if (theirs.is_reply) return;
    Inventory ours = inventory();
    ours.is_reply = true;
    out.push_back(Send{from.from, from.source, std::move(ours)});
}

// A node that is not a member gets one answer of each kind per second.
bool Exchange::may_answer(Instant now, const NodeId& peer, Trigger trigger) {
    if (trigger != Trigger::Dropped && list_.is_member(peer)) return true;
    if (now >= answered_until_) {
        answered_.clear();
        answered_until_ = now + std::chrono::seconds{1};
    }
    return answered_.size() < kAnswersMax && answered_.emplace(peer, trigger).second;
}

}  // namespace shoal::trust
