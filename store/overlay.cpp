#include "store/overlay.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::store {
namespace {

// The author of a write needs the acknowledgements of two children, also if one has failed.
constexpr std::size_t kSuccessors = 3;
// The nearest step is 2^-24 of the ring, which is less than the gaps between members.
constexpr unsigned kNearestStep = 40;
constexpr Duration kAnnounceInterval = std::chrono::milliseconds{50};
constexpr Duration kRepairInterval = std::chrono::milliseconds{5};
// Anti-entropy repairs what is not announced.
constexpr std::size_t kAnnouncedMax = 1024;
constexpr Duration kHoldPerMember = std::chrono::milliseconds{10};
constexpr Duration kHoldMax = std::chrono::seconds{2};  // A coordinator waits 5 s for a claim.

}  // namespace

bool Overlay::is_present(const NodeId& peer) const {
    return std::binary_search(present_.begin(), present_.end(), peer);
}

void Overlay::set_present(const NodeId& peer, bool is_present) {
    if (is_present == this->is_present(peer)) return;
    const auto place = std::lower_bound(present_.begin(), present_.end(), peer);
    if (is_present) {
        present_.insert(place, peer);
    } else {
        present_.erase(place);
    }
    children_.clear();
}

bool Overlay::is_tree() const {
    return present_.size() >= tree_above_;
}

bool Overlay::precedes(const NodeId& a, const NodeId& b) const {
    return std::pair{a <= self_, a} < std::pair{b <= self_, b};
}

const std::vector<NodeId>& Overlay::children() const {
    if (!children_.empty() || present_.empty()) return children_;
    const auto member_from = [this](const NodeId& point, std::size_t skipped) {
        const auto first = std::lower_bound(present_.begin(), present_.end(), point);
        const auto index = static_cast<std::size_t>(first - present_.begin());
        return present_[(index + skipped) % present_.size()];
    };
    const auto add = [this](const NodeId& member) {
        if (children_.empty() || precedes(children_.back(), member)) children_.push_back(member);
    };
    for (std::size_t skipped = 0; skipped < kSuccessors; ++skipped) {
        add(member_from(self_, skipped));
    }
    for (unsigned step = kNearestStep; step < 64; ++step) {
        add(member_from({self_.high + (std::uint64_t{1} << step), 0}, 0));
    }
    return children_;
}

void Overlay::send_to_all(const News& news, Effects& out) const {
    const auto message = std::visit([](const auto& one) { return Message{one}; }, news);
    for (const NodeId& peer : present_) {
        out.push_back(Send{peer, message});
    }
}

void Overlay::broadcast(const News& news, Effects& out) const {
    if (!is_tree() || SHOAL_MUTANT(SendToAll)) return send_to_all(news, out);
    send_down({self_, news}, out);
}

void Overlay::forward(Relay relay, Effects& out) const {
    // Only the author's own children acknowledge a write.
    if (auto* entry = std::get_if<Entry>(&relay.news)) entry->ack = false;
    if (SHOAL_MUTANT(NeverForward)) return;
    send_down(relay, out);
}

void Overlay::send_down(const Relay& relay, Effects& out) const {
    const auto& all = children();
    for (std::size_t i = 0; i < all.size() && precedes(all[i], relay.until); ++i) {
        const bool is_last = i + 1 == all.size() || !precedes(all[i + 1], relay.until);
        out.push_back(Send{all[i], Relay{is_last ? relay.until : all[i + 1], relay.news}});
    }
}

void Overlay::Pending::add(const Delta& delta) {
    const Head& head = delta.head;
    if (size() < kAnnouncedMax) logs[head.origin] = {head.origin, head.log_epoch, head.seq};
}

void Overlay::Pending::add(const Entry& entry) {
    if (size() < kAnnouncedMax && !entry.past)
        keys[entry.key] = version_id(entry.key, entry.version);
}

Announcement Overlay::Pending::announcement() const {
    Announcement out;
    for (const auto& [origin, position] : logs) {
        out.logs.push_back(position);
    }
    for (const auto& [key, version] : keys) {
        out.versions.push_back({key, version});
    }
    return out;
}

void Overlay::note(Instant now, const Message& message) {
    if (!is_tree() || SHOAL_MUTANT(NeverAnnounce)) return;
    if (const auto* relay = std::get_if<Relay>(&message)) {
        std::visit([this](const auto& news) { arriving_.add(news); }, relay->news);
        announce_at_ = std::min(announce_at_, now + kAnnounceInterval);
        return;
    }
    if (const auto* delta = std::get_if<Delta>(&message)) repaired_.add(*delta);
    if (const auto* entry = std::get_if<Entry>(&message)) repaired_.add(*entry);
    repaired_at_ = std::min(repaired_at_, now + kRepairInterval);
}

void Overlay::announce(Instant now, Effects& out) {
    const auto send = [&](const Pending& pending, bool to_all) {
        if (pending.size() == 0 || !is_tree()) return;
        const Announcement announcement = pending.announcement();
        const auto& all = children();
        // The next two members may have lost their parent, and the farthest one a whole branch.
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (to_all || i < 2 || i + 1 == all.size()) out.push_back(Send{all[i], announcement});
        }
    };
    if (repaired_at_ <= now) {
        repaired_at_ = kNever;
        send(std::exchange(repaired_, {}), true);
    }
    if (announce_at_ > now) return;
    send(std::exchange(due_, std::exchange(arriving_, {})), false);
    announce_at_ = due_.size() == 0 ? kNever : now + kAnnounceInterval;
}

void Overlay::hold_facts(Instant now) {
    if (SHOAL_MUTANT(NeverPace)) return;
    held_until_ = now + std::min(kHoldPerMember * std::ssize(present_), kHoldMax);
}

bool Overlay::may_publish(Instant now) {
    if (held_until_ <= now) release_facts();
    return held_until_ == kNever;
}

}  // namespace shoal::store
