#include "node/agent/undertaker.h"

#include "node/base/rendezvous.h"
#include "placement/model/copy_index.h"

#include <algorithm>

namespace shoal::agent {
namespace {

// Whether the node holds a volume with a name or a kept copy, which somebody may want back.
bool holds_volume(const placement::View& view, const NodeId& node) {
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        if (key.second == node && copy.state == placement::CopyState::Kept) return true;
    }
    return std::any_of(view.volumes.begin(), view.volumes.end(), [&](const auto& volume) {
        const auto held = volume.second.find(node);
        return held != volume.second.end() && held->second.job.empty();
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

}  // namespace

Grave grave_of(const membership::Member& member, store::StoreView store) {
    const NodeId& node = member.claim.about;
    const auto* log = store.log(node);
    return {node, member.claim.incarnation, log == nullptr ? 0 : log->head().log_epoch};
}

std::vector<Grave> graves_due(Instant now, membership::RosterView members, store::StoreView store,
                              const placement::View& view) {
    std::vector<Grave> out;
    const auto all = members.members();
    for (const membership::Member& one : all) {
        const NodeId& node = one.claim.about;
        if (!is_to_be_buried(one, store) || now - one.since < kBuriedAfter) continue;
        if (holds_volume(view, node)) continue;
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

}  // namespace shoal::agent
