// The stored form of a job that older nodes must neither run nor damage
// (docs/decisions/older-nodes.md).
//
// A sealed job is a job of the first level with a constraint that no node meets. It carries the
// real job, encoded, in a secret file. Older nodes list it, resolve its names and scale it, but
// they place it nowhere.
#pragma once

#include "node/job/spec.h"

#include <cstdint>
#include <optional>

namespace shoal::job {

// Returns the job sealed against nodes below `level`, or nothing if the sealed form would exceed
// the size that older nodes accept.
[[nodiscard]] std::optional<Spec> seal(const Spec& spec, std::uint32_t level);

// Returns the level that opens this job, or 0 if it is not sealed.
[[nodiscard]] std::uint32_t seal_level(const Spec& stored);

struct Opened {
    Spec spec{};
    std::uint32_t sealed_at = 0;  // the level of the seal that was opened; 0: none was
};

// Decodes a stored job as a node of that level sees it. decode() does so for this version's level.
[[nodiscard]] Result<Opened> open(ByteView bytes, std::uint32_t level);

}  // namespace shoal::job
