// For programs that take the places of others from variables, as they do under Kubernetes.
#pragma once

#include "placement/model/view.h"

#include <map>
#include <string>

namespace shoal::catalog {

// A job with this label, "true", has them.
inline constexpr const char* kVariablesLabel = "shoal.service-variables";

// DB_SERVICE_HOST and DB_SERVICE_PORT for the service db of the job's project, and its like for all
// others there. The host is a name, which stays true when the service moves; the port is its first.
// Names that jobs list in `services` have them too, and take precedence.
[[nodiscard]] std::map<std::string, std::string> variables_for(const placement::View& view,
                                                               const std::string& job);

// Whether a container of the job should wait, because its variables may be incomplete: `up` writes
// one job after another, and has written one of the same release a moment ago.
[[nodiscard]] bool awaits_variables(const placement::View& view, const std::string& job,
                                    WallTime now);

}  // namespace shoal::catalog
