// Compares the guards of two versions of a job's routes.
#pragma once

#include "node/job/route.h"

#include <string>
#include <vector>

namespace shoal::job {

[[nodiscard]] bool is_same_place(const Route& a, const Route& b);

// Returns the one of `routes` that gets the requests for the host and path of `route`, or null.
[[nodiscard]] const Route* covering_route(const std::vector<Route>& routes, const Route& route);

// Gives `route` the `auth` and `allow` of the enclosing route, unless it sets them or turns them
// off.
void inherit_guards(const Route& enclosing, Route& route);

// Returns the routes with the guards that they inherit from one another, in another order.
[[nodiscard]] std::vector<Route> with_inherited_guards(std::vector<Route> routes);

// Turns off the guards that `route` would inherit from others among `all`.
void turn_off_inheritance(const std::vector<Route>& all, Route& route);

// Names each guard that requests must pass with `before` but not with `after`:
// "auth of shop.test/api". Requests that `after` does not serve at all lose no guard.
[[nodiscard]] std::vector<std::string> removed_guards(const std::vector<Route>& before,
                                                      const std::vector<Route>& after);

// Returns `route` with the guards that only `other` has.
[[nodiscard]] Route with_guards_of(Route route, const Route& other);

// Gives the `restored` routes the guards that the `undone` ones have added. A path that only those
// have guarded or closed gets a route of its own.
void keep_guards(std::vector<Route>& restored, const std::vector<Route>& undone);

}  // namespace shoal::job
