// The labels that hold the `container_name` of a Compose file, by which the Docker socket shows a
// container. They are not members of the job, so that older nodes still run it.
#pragma once

#include <string>
#include <string_view>

namespace shoal::job {

inline constexpr std::string_view kDockerNameLabel = "shoal.container-name";

// `container` names an additional container of a pod, and is empty for the main container.
[[nodiscard]] inline std::string docker_name_label(const std::string& container) {
    return std::string{kDockerNameLabel} + (container.empty() ? "" : "." + container);
}

}  // namespace shoal::job
