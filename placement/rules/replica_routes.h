// The routes that lead to a replica. They are no part of its template, and can change while it
// runs.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <map>
#include <string>

namespace shoal::placement {

using ReplicaRoutes = std::map<std::string, std::uint16_t>;  // the port of each route, by its label

[[nodiscard]] ReplicaRoutes replica_routes(const job::Spec& spec);

// Returns the version of the job that has the template of `placed`, or null.
[[nodiscard]] const job::Spec* version_in_view(const View& view, const job::Spec& placed);

// Whether one of these routes of the job `name` is still to be served, by that job or by another.
[[nodiscard]] bool is_any_route_kept(const View& view, const std::string& name,
                                     const ReplicaRoutes& routes);

}  // namespace shoal::placement
