// Guesses which job a person meant by a name that no job has.
#pragma once

#include "node/host/view/cluster_view.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host {

// Near: also a name that is spelled a little differently. Do not use it to remove a job.
enum class Guess : std::uint8_t { Sure, Near };

// "shop/web" for "web", if no other project has one, and for "Shop/Web".
[[nodiscard]] std::optional<std::string> meant_job(const ClusterView& cluster,
                                                   const std::string& name, Guess guess);

}  // namespace shoal::host
