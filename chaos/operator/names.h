// This function resolves the names of a step at the moment when it starts.
#pragma once

#include "chaos/operator/action.h"
#include "chaos/operator/declared.h"

#include <optional>

namespace shoal::chaos::ops {

// Returns nothing if a name has no meaning now, or no agent could get the command.
[[nodiscard]] std::optional<Action> resolve(const World& world, const Declared& declared,
                                            const Step& step);

}  // namespace shoal::chaos::ops
