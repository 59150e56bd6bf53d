#include "placement/rank.h"

#include "node/base/mutant.h"
#include "node/base/rendezvous.h"
#include "placement/older_nodes.h"

#include <tuple>
#include <utility>

namespace shoal::placement {

void Rank::refresh(const View& view, const std::string& job) {
    auto key = view.order_key(job);
    const auto level = level_needed(view, job);
    if (version_ == view.roster_version + 1 && key_ == key && level_ == level) return;
    version_ = view.roster_version + 1;
    key_ = std::move(key);
    level_ = level;
    above_.clear();
    const auto mine = std::make_tuple(rendezvous_score(key_, view.self), view.self);
    for (const auto& [node, peer] : view.peers) {
        if (!present(peer.standing)) continue;
        if (std::make_tuple(rendezvous_score(key_, node), node) <= mine) continue;
        if (!view.is_below(node, level) || SHOAL_MUTANT(WaitForOlder)) above_.push_back(node);
    }
}

}  // namespace shoal::placement
