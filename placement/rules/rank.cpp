#include "placement/rules/rank.h"

#include "node/base/mutant.h"
#include "node/base/rendezvous.h"
#include "placement/rules/older_nodes.h"

#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

std::vector<NodeId> nodes_above(const View& view, const std::string& key, std::uint32_t level,
                                std::size_t limit) {
    std::vector<NodeId> out;
    const auto mine = std::make_tuple(rendezvous_score(key, view.self), view.self);
    for (const auto& [node, peer] : view.peers) {
        if (out.size() == limit) break;
        if (!present(peer.standing)) continue;
        if (std::make_tuple(rendezvous_score(key, node), node) <= mine) continue;
        if (!view.is_below(node, level) || SHOAL_MUTANT(WaitForOlder)) out.push_back(node);
    }
    return out;
}

}  // namespace

void Rank::refresh(const View& view, const std::string& job) {
    auto key = view.order_key(job);
    const auto level = level_needed(view, job);
    if (version_ == view.roster_version + 1 && key_ == key && level_ == level) return;
    version_ = view.roster_version + 1;
    key_ = std::move(key);
    level_ = level;
    above_ = nodes_above(view, key_, level, kStandIns + 1);
}

std::vector<NodeId> Rank::all_above(const View& view, const std::string& job) {
    return nodes_above(view, view.order_key(job), level_needed(view, job), view.peers.size());
}

}  // namespace shoal::placement
