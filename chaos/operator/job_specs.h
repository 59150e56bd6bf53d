// These functions turn the services of a sequence into jobs, as the Compose loader and `up` would.
#pragma once

#include "chaos/operator/declared.h"
#include "node/job/spec.h"
#include "placement/model/view.h"

#include <string>
#include <vector>

namespace shoal::chaos::ops {

[[nodiscard]] std::string image_of(const Service& service, std::uint64_t tag);

// Returns the service's job, and then its hook job if it has one.
[[nodiscard]] std::vector<job::Spec> specs_of(const Service& service, const Setting& setting,
                                              std::uint64_t hook_revision);

[[nodiscard]] Setting setting_of(const job::Spec& spec);

// Whether `up` would leave these jobs of one service alone.
[[nodiscard]] bool is_deployed(const placement::View& view, const std::vector<job::Spec>& specs);

// Applies `stop`, `start`, or `scale` with that count.
[[nodiscard]] job::Spec scaled(job::Spec spec, Verb verb, std::uint32_t count);

}  // namespace shoal::chaos::ops
