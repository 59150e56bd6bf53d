// The horizon is the time before which deleted keys are forgotten, although there is room for them.
// It is an entry of the shared map, so all nodes forget the same keys, whatever their clocks show.
// It also names the outdated nodes: forgotten ones that may still hold some of those keys.
#pragma once

#include "store/shared_map.h"
#include "store/types.h"

#include <map>
#include <optional>
#include <vector>

namespace shoal::store {

inline constexpr const char* kHorizonKey = "store/horizon";

struct Horizon {
    WallTime time{};        // 0: there is none
    std::uint64_t gen = 0;  // the highest generation of any key behind it
    Blob outdated{};        // stays encoded, because every merge reads the horizon
};

auto fields(Is<Horizon> auto& v) {
    return std::tie(v.time, v.gen, v.outdated);
}

// A deletion is remembered for that time, and also while it is among that many newest ones.
struct DeletionsKept {
    Duration time = std::chrono::days{180};
    std::size_t count = 10'000;
};

[[nodiscard]] Horizon horizon_of(const SharedMap& map);
[[nodiscard]] std::vector<NodeId> outdated_nodes(const Version& horizon);

// Returns the write that advances the horizon, if that is due. The caller must know that every
// member has the deletions and follows the horizon. `forgotten` tells when each forgotten node last
// held the same state as this one.
[[nodiscard]] std::optional<Write> advance_horizon(const SharedMap& map, const DeletionsKept& kept,
                                                   WallTime wall,
                                                   const std::map<NodeId, WallTime>& forgotten);

}  // namespace shoal::store
