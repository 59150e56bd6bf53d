#include "node/base/level.h"

#include "placement/model/level.h"

#include <chrono>

namespace shoal::placement {
namespace {

constexpr std::chrono::hours kAwayMax{24};

}  // namespace

bool is_counted_on(const View& view, const NodeId& node, Instant now) {
    if (node == view.self) return true;
    const auto peer = view.peers.find(node);
    if (peer == view.peers.end()) return false;
    const Standing standing = peer->second.standing;
    return standing != Standing::Left && (present(standing) || now - peer->second.since < kAwayMax);
}

CommonLevel common_level(const View& view, Instant now) {
    CommonLevel out{kLevel};
    for (const auto& [node, facts] : view.facts) {
        if (node == view.self || facts.level >= out.level) continue;
        if (!is_counted_on(view, node, now)) continue;
        out = {facts.level, node};
    }
    return out;
}

}  // namespace shoal::placement
