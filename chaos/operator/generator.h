// The generator draws a sequence from a seed.
#pragma once

#include "chaos/operator/sequence.h"

#include <cstdint>

namespace shoal::chaos::ops {

[[nodiscard]] Sequence generate(std::uint64_t seed);

}  // namespace shoal::chaos::ops
