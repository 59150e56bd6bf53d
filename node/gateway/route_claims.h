// Which version of a route, and which job, serves while a release is under way.
#pragma once

#include "placement/model/view.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::gateway {

// A route that a job is to serve. The pointers lead into the view.
struct RouteClaim {
    WallTime since{};
    const job::Spec* spec = nullptr;
    job::Route route{};  // what it matches, and its guards
    // The routes by which the last good version and the version in force get these requests. One of
    // them is set, and `earlier` only until the job's routes have switched.
    const job::Route* earlier = nullptr;
    const job::Route* later = nullptr;
    bool is_dropped = false;  // Only the last good version has this host and path.

    // That of `shoal route weight`, or else that of the route.
    [[nodiscard]] std::uint32_t weight() const;
};

// The routes of the versions in force, with the oldest first.
[[nodiscard]] std::vector<RouteClaim> claims_in_force(const placement::View& view,
                                                      const std::set<std::string>& jobs);

// The routes to serve now, with the oldest first. A job's changed routes wait while it has replicas
// of its last good version. A route moves to another job of the project when that is ready.
[[nodiscard]] std::vector<RouteClaim> claims_to_serve(const placement::View& view,
                                                      const std::set<std::string>& jobs);

}  // namespace shoal::gateway
