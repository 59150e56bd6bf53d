#include "node/agent/undertaker.h"

#include "node/agent/facts.h"
#include "node/base/rendezvous.h"
#include "placement/controllers/removal.h"
#include "placement/model/copy_index.h"
#include "placement/rules/defaults/only_copies.h"

#include <algorithm>

namespace shoal::agent {
namespace {

// Whether the node holds a volume or a kept copy, which somebody may want back.
bool holds_volume(const placement::View& view, const NodeId& node, WallTime wall) {
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        if (key.second == node && copy.state == placement::CopyState::Kept) return true;
    }
    return std::any_of(view.volumes.begin(), view.volumes.end(), [&](const auto& volume) {
        const auto held = volume.second.find(node);
        return held != volume.second.end() &&
               (held->second.job.empty() ||
                placement::is_meant_to_last(view, volume.first, held->second)) &&
               !placement::has_volume_expired(view, volume.first, held->second, wall);
    });
}

// A node that left by itself is buried if its log is still here; any other if witnesses have
// certified that it is gone, or if it was revoked. A node that is only left out may still run.
bool is_to_be_buried(const membership::Member& member, store::StoreView store) {
    if (member.claim.health == membership::Health::Left) {
        return store.log(member.claim.about) != nullptr;
    }
    if (member.exclusion != Exclusion::None) return member.exclusion == Exclusion::Revoked;
    return membership::is_verdict(member.claim.health);
}

// On the smaller side of a partition, verdicts may be out of date. Their nodes may have returned to
// the other side and created volumes there.
bool may_be_cut_off(const placement::View& view) {
    const auto unreachable = std::ranges::count_if(
        view.peers, [](const auto& peer) { return peer.second.standing == Standing::Unreachable; });
    return static_cast<std::size_t>(unreachable) > view.present_peers;
}

}  // namespace

Grave grave_of(const membership::Member& member, store::StoreView store) {
    const NodeId& node = member.claim.about;
    const auto* log = store.log(node);
    return {node, member.claim.incarnation, log == nullptr ? 0 : log->head().log_epoch};
}

std::vector<Grave> graves_due(const BurialTimes& times, membership::RosterView members,
                              store::StoreView store, const placement::View& view) {
    std::vector<Grave> out;
    if (may_be_cut_off(view)) return out;
    const auto all = members.members();
    for (const membership::Member& one : all) {
        const NodeId& node = one.claim.about;
        if (!is_to_be_buried(one, store) || times.now - times.absences.since(one) < kBuriedAfter)
            continue;
        if (holds_volume(view, node, times.wall)) continue;
        const std::string key = to_hex(node);
        const auto score = [&](const NodeId& who) { return rendezvous_score(key, who); };
        const bool ours = std::all_of(all.begin(), all.end(), [&](const membership::Member& other) {
            const NodeId& who = other.claim.about;
            return who == members.self() || !present(other.standing) ||
                   score(who) < score(members.self());
        });
        if (ours) out.push_back(grave_of(one, store));
    }
    return out;
}

bool is_long_forgotten(const membership::Member& member, store::StoreView store, WallTime wall) {
    const NodeId& node = member.claim.about;
    if (member.standing != Standing::Left || store.log(node) != nullptr) return false;
    if (member.claim.endpoint == Endpoint{}) return true;
    const auto prefix = std::string{kGravePrefix} + to_hex(node);
    const auto& all = store.map().all();
    WallTime last{};
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
        last = std::max(last, store.find(at->first)->wall);
    }
    return last.ms != 0 && last.ms < wall.ms - kBuriedAfter / std::chrono::milliseconds{1};
}

bool advances_horizon(Instant now, const placement::View& view) {
    const auto comes_first = [&](const auto& peer) {
        return present(peer.second.standing) && peer.first < view.self;
    };
    return placement::deletion_allowed_at(view) <= now && !view.unsynced.latest() &&
           std::ranges::none_of(view.peers, comes_first);
}

}  // namespace shoal::agent
