// Arithmetic on the CPUs and the memory of a node. No result wraps around.
#pragma once

#include "placement/model/job_words.h"

#include <algorithm>
#include <cstdint>

namespace shoal::placement {

[[nodiscard]] constexpr bool fits_into(Resources need, Resources room) {
    return need.cpu_milli <= room.cpu_milli && need.memory_bytes <= room.memory_bytes;
}

[[nodiscard]] constexpr Resources reduced_by(Resources room, Resources need) {
    return {room.cpu_milli - std::min(room.cpu_milli, need.cpu_milli),
            room.memory_bytes - std::min(room.memory_bytes, need.memory_bytes)};
}

[[nodiscard]] constexpr Resources sum_of(Resources a, Resources b) {
    return {a.cpu_milli + std::min(b.cpu_milli, UINT32_MAX - a.cpu_milli),
            a.memory_bytes + std::min(b.memory_bytes, UINT64_MAX - a.memory_bytes)};
}

[[nodiscard]] constexpr Resources larger_of(Resources a, Resources b) {
    return {std::max(a.cpu_milli, b.cpu_milli), std::max(a.memory_bytes, b.memory_bytes)};
}

[[nodiscard]] constexpr Resources smaller_of(Resources a, Resources b) {
    return {std::min(a.cpu_milli, b.cpu_milli), std::min(a.memory_bytes, b.memory_bytes)};
}

}  // namespace shoal::placement
