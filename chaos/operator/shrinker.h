// The shrinker makes a failing sequence as small as it can.
#pragma once

#include "chaos/operator/sequence.h"

#include <functional>

namespace shoal::chaos::ops {

// Removes steps, services, nodes and options while `fails` holds with one of three seeds.
[[nodiscard]] Sequence shrink(Sequence sequence, const std::function<bool(const Sequence&)>& fails);

}  // namespace shoal::chaos::ops
