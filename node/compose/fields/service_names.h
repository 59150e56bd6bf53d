// `x-shoal.services` and `x-shoal.namespace`: names with their own ports, which services can share.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/names.h"

#include <optional>
#include <string_view>

namespace shoal::compose {

// Parses "PORT:TARGET", which may end with "/tcp" or "/udp".
[[nodiscard]] std::optional<job::ServicePort> parse_service_port(std::string_view text);

// `extension` is the value of the service's `x-shoal`.
void read_service_names(const Value& extension, job::Naming& out, Problems& problems);

}  // namespace shoal::compose
