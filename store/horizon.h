// The horizon is the time before which deleted keys are forgotten, although there is room for them.
// It is an entry of the shared map, so all nodes forget the same keys, whatever their clocks show.
#pragma once

#include "store/shared_map.h"
#include "store/types.h"

#include <optional>

namespace shoal::store {

struct Horizon {
    WallTime time{};        // 0: there is none
    std::uint64_t gen = 0;  // the highest generation of any key behind it
};

auto fields(Is<Horizon> auto& v) {
    return std::tie(v.time, v.gen);
}

// A deletion is remembered for that time, and also while it is among that many newest ones.
struct DeletionsKept {
    Duration time = std::chrono::days{180};
    std::size_t count = 10'000;
};

[[nodiscard]] Horizon horizon_of(const SharedMap& map);

// Returns the write that advances the horizon, if that is due. The caller must know that every
// member has the deletions and follows the horizon.
[[nodiscard]] std::optional<Write> advance_horizon(const SharedMap& map, const DeletionsKept& kept,
                                                   WallTime wall);

}  // namespace shoal::store
