// A digest in a size that follows its difference from the receiver's: an invertible Bloom lookup
// table. Each position is XORed into three cells. The receiver XORs its own positions in as well,
// which cancels all that both have, and reads the rest from the cells that hold only one.
#pragma once

#include "store/messages.h"

#include <cstddef>
#include <optional>

namespace shoal::store {

// `cells` is rounded up to a multiple of three.
[[nodiscard]] Sketch make_sketch(const VectorDigest& digest, std::size_t cells);

// Returns the sender's digest, without the logs and keys that `ours` lacks. Returns nothing if the
// difference is too large for the sketch.
[[nodiscard]] std::optional<VectorDigest> read_sketch(Sketch sketch, const VectorDigest& ours);

}  // namespace shoal::store
