#include "store/acks.h"

#include <algorithm>

namespace shoal::store {
namespace {

constexpr std::size_t kMissingNamedMax = 16;

bool counts(Standing standing) {
    return standing != Standing::Left && standing != Standing::Dead;
}

std::uint32_t copies_of(const Acks::Waiting& waiting) {
    return static_cast<std::uint32_t>(waiting.from.size()) + 1;
}

bool has_enough(const Acks::Waiting& waiting) {
    return copies_of(waiting) >= waiting.wanted;
}

bool is_finished(const Acks::Waiting& waiting, Instant now, const Peers& peers) {
    if (has_enough(waiting) || now >= waiting.deadline) return true;
    // A demanded number waits for its time even when nobody else is here to give it.
    return !waiting.demanded && std::all_of(peers.begin(), peers.end(), [&](const auto& peer) {
        return !present(peer.second) || waiting.from.contains(peer.first);
    });
}

WriteDone answer_to(const Acks::Waiting& waiting, const Peers& peers) {
    const bool enough = has_enough(waiting);
    WriteDone done{
        .request = waiting.request,
        .outcome = enough || !waiting.demanded ? WriteOutcome::Done : WriteOutcome::NotEnough,
        .key = waiting.key,
        .version = waiting.version,
        .gen = waiting.gen,
        .acked = copies_of(waiting),
        .wanted = waiting.wanted};
    for (const auto& [peer, standing] : peers) {
        if (enough || done.missing.size() == kMissingNamedMax) break;
        if (counts(standing) && !waiting.from.contains(peer)) done.missing.push_back(peer);
    }
    return done;
}

}  // namespace

void Acks::heard(const NodeId& from, const std::string& key, VersionId version) {
    for (Waiting& waiting : waiting_) {
        if (waiting.version == version && waiting.key == key) waiting.from.insert(from);
    }
}

std::vector<Acks::Due> Acks::take_due(Instant now, const Peers& peers) {
    std::vector<Due> out;
    for (Waiting& waiting : waiting_) {
        const bool finished = is_finished(waiting, now, peers);
        if (finished) out.emplace_back(answer_to(waiting, peers));
        if (waiting.resend_at != kNever && (finished || now >= waiting.resend_at)) {
            waiting.resend_at = kNever;
            if (!has_enough(waiting)) out.emplace_back(Resend{waiting.key, waiting.version});
        }
    }
    std::erase_if(waiting_, [&](const Waiting& one) { return is_finished(one, now, peers); });
    return out;
}

Instant Acks::wakeup() const {
    Instant first = kNever;
    for (const Waiting& waiting : waiting_) {
        first = std::min({first, waiting.deadline, waiting.resend_at});
    }
    return first;
}

}  // namespace shoal::store
