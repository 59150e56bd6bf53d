// The part of a bid's price that follows from how much of its node is reserved.
#pragma once

#include "placement/model/job_words.h"

#include <algorithm>
#include <cstdint>

namespace shoal::placement {

inline constexpr std::uint32_t kFullPrice = 1000;

// The share of the CPUs or of the memory, whichever is larger, in thousandths.
[[nodiscard]] inline std::uint32_t permille_of(Resources used, Resources capacity) {
    const auto share = [](std::uint64_t part, std::uint64_t all) {
        return all == 0 ? 0 : std::min<std::uint64_t>(part * kFullPrice / all, kFullPrice);
    };
    return static_cast<std::uint32_t>(
        std::max(share(used.cpu_milli, capacity.cpu_milli),
                 share(used.memory_bytes >> 20U, capacity.memory_bytes >> 20U)));
}

// Below half, the emptier node is cheaper. Once all are above it, the fuller one is, which keeps
// room for large replicas.
[[nodiscard]] constexpr std::uint32_t balancing_price(std::uint32_t used_permille) {
    constexpr std::uint32_t kHalf = kFullPrice / 2;
    return used_permille < kHalf ? used_permille : kHalf + kFullPrice - used_permille;
}

}  // namespace shoal::placement
