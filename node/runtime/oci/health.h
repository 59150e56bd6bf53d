// The check an image brings, and how a check is run in a container that was made from a spec.
#pragma once

#include "node/base/result.h"
#include "node/job/health.h"

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::oci {

// "Healthcheck" of an image's configuration, which `docker save` and most builders of OCI images
// write alike. Anything else than an object: none.
[[nodiscard]] Result<job::HealthCheck> parse_image_check(const nlohmann::json& health);

// The same in a runtime spec, so that it is known as long as the container is; empty: none.
inline constexpr const char* kCheckAnnotation = "shoal.image-check";
[[nodiscard]] std::string check_annotation(const job::HealthCheck& image_check);
[[nodiscard]] job::HealthCheck check_in_spec(std::string_view spec);

// What runs a line of shell in this image, in the runtime spec too; empty: "/bin/sh -c".
inline constexpr const char* kShellAnnotation = "shoal.image-shell";
[[nodiscard]] std::vector<std::string> shell_in_spec(std::string_view spec);

// The program of a check that asks something.
[[nodiscard]] std::vector<std::string> check_words(const job::HealthCheck& check,
                                                   std::vector<std::string> shell = {});

// A process spec for `words` beside the program of this runtime spec: same user, environment,
// folder and limits.
[[nodiscard]] Result<std::string> process_beside(std::string_view spec,
                                                 std::vector<std::string> words);

}  // namespace shoal::host::oci
