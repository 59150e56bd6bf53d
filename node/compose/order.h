// What services wait for: `depends_on` in its forms, and the order that comes of it.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/after.h"

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

struct Dependency {
    std::string service{};
    Mark mark{};
    std::string condition = "service_started";
    bool states_condition = false;
    bool required = true;
    bool from_links = false;  // it is dropped without an error if its profile is not enabled
    // In assembled pods: the companion that had the dependency, and the companion that it named.
    std::string of_companion{};
    std::string on_companion{};
    friend bool operator==(const Dependency&, const Dependency&) = default;
};

// `depends_on`, and `links`, which say an order as well.
std::vector<Dependency> read_dependencies(const Value& depends_on, const Value& links,
                                          Problems& problems);

struct Service;

// Removes dependencies on services that do not run and are not required. Complains of required ones
// that do not run, of circles, and of waiting for the end of a service that is always started
// again.
void settle_order(std::vector<Service>& services, const std::set<std::string>& inactive,
                  Problems& problems);

// Each after those it depends on, else as in the file. For settled services.
[[nodiscard]] std::vector<const Service*> in_order(const std::vector<Service>& services);

// "service_healthy" -> Healthy; nothing for what is no condition.
[[nodiscard]] std::optional<job::After::Condition> condition_of(std::string_view condition);

}  // namespace shoal::compose
