// Which containers need their names computed again after a change of the service table.
#pragma once

#include "node/runtime/service_table.h"

#include <optional>
#include <set>
#include <string>

namespace shoal::host::ctrd {

struct NameSources {
    const ServiceTable& table;
    const agent::VirtualAddresses& addresses;
};

// Returns their jobs, or nothing if all are affected. `readdressed` has the jobs whose containers
// on this node have got or lost an address.
[[nodiscard]] std::optional<std::set<std::string>> jobs_with_stale_names(
    const NameSources& before, const NameSources& after, const std::set<std::string>& readdressed);

}  // namespace shoal::host::ctrd
