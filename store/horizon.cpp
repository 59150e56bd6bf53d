#include "store/horizon.h"

#include "node/base/wire.h"

#include <algorithm>

namespace shoal::store {
namespace {

// The horizon advances when it can pass a 200th of the deleted keys, so it is seldom written.
constexpr std::size_t kHorizonSteps = 200;

}  // namespace

Horizon horizon_of(const SharedMap& map) {
    const Version* version = map.find(kHorizonKey);
    if (version == nullptr) return {};
    const auto horizon = wire::decode<Horizon>(version->body.view());
    return horizon && horizon->gen < kGenMax / 2 ? *horizon : Horizon{};
}

std::vector<NodeId> outdated_nodes(const Version& horizon) {
    const auto encoded = wire::decode<Horizon>(horizon.body.view()).value_or(Horizon{}).outdated;
    return wire::decode<std::vector<NodeId>>(encoded.view()).value_or(std::vector<NodeId>{});
}

std::optional<Write> advance_horizon(const SharedMap& map, const DeletionsKept& kept, WallTime wall,
                                     const std::map<NodeId, WallTime>& forgotten) {
    const WallTime limit{wall.ms - kept.time / std::chrono::milliseconds{1}};
    const std::size_t step = map.deleted() / kHorizonSteps + 1;
    if (map.deleted() < kept.count + step || !map.has_deleted(step, limit)) return std::nullopt;
    std::vector<std::pair<WallTime, std::uint64_t>> deletions;
    for (const auto& [key, held] : map.all()) {
        const Version& winner = held.versions.at(held.winner);
        if (winner.tombstone) deletions.emplace_back(winner.wall, winner.gen);
    }
    std::ranges::sort(deletions);
    const Horizon current = horizon_of(map);
    Horizon next{limit, current.gen};
    if (kept.count != 0)
        next.time = std::min(limit, deletions[deletions.size() - kept.count].first);
    if (next.time <= current.time) return std::nullopt;
    for (const auto& [time, gen] : deletions) {
        if (time < next.time) next.gen = std::max(next.gen, gen);
    }
    // The margin allows for deletions that a network partition has delayed.
    const WallTime synced_by{next.time.ms + (wall.ms - limit.ms) / 2};
    std::vector<NodeId> outdated;
    for (const auto& [node, synced] : forgotten) {
        if (synced < synced_by) outdated.push_back(node);
    }
    next.outdated = Blob{wire::encode(outdated)};
    return Write{.key = kHorizonKey,
                 .body = Blob{wire::encode(next)},
                 .submission = {static_cast<std::uint64_t>(next.time.ms), next.gen},
                 .wall = wall,
                 .makes_room = true};
}

}  // namespace shoal::store
