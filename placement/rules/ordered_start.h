// Jobs with `ordered_start`: a slot is first placed when all lower slots are healthy. Like `after`
// (waiting.h), the rule does not hold back the replacement of a slot that has been placed before.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <optional>

namespace shoal::placement {

// Returns how many slots, counted from 0, have been placed. `known` is the previous result, so that
// a slot whose claims have been withdrawn still counts, unless the job was scaled down.
[[nodiscard]] std::uint32_t count_placed_slots(const View& view, const job::Spec& spec,
                                               std::uint32_t known);

// Returns the lowest slot that is neither healthy nor complete, if the job has `ordered_start`.
[[nodiscard]] std::optional<std::uint32_t> first_unready_slot(const View& view,
                                                              const job::Spec& spec);

// Whether the job is a StatefulSet or like one. Its update ends with slot 0, the usual primary.
[[nodiscard]] bool has_numbered_members(const job::Spec& spec);

}  // namespace shoal::placement
