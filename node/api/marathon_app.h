// Reads the app definitions of Marathon and Swan as jobs (docs/guides/marathon.md).
#pragma once

#include "node/job/spec.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::api::marathon {

// A remark or a refusal begins with the path of its member, as in "container.docker.image: ".
struct App {
    job::Spec spec{};  // valid unless there are refusals
    std::vector<std::string> refusals{};
    std::vector<std::string> remarks{};
    std::vector<std::string> ignored{};  // the paths of the members that have no effect
};

// Applies the members that the definition has to `base`, which keeps everything else. The name of
// `base` counts if the definition has none.
[[nodiscard]] App read_app(const nlohmann::json& definition, job::Spec base = {});

// Returns "shop/web-1" for "/shop/web.1".
[[nodiscard]] std::string job_name_of(std::string_view id);

// These return the parts of a job that an app definition can express, and so replaces.
[[nodiscard]] bool is_app_port(const job::PortWish& port);
[[nodiscard]] bool is_app_mount(const job::Mount& mount);
[[nodiscard]] bool is_app_constraint(const job::Constraint& constraint);
[[nodiscard]] bool has_shell_command(const job::Template& container);
[[nodiscard]] std::optional<job::Probe> app_health_check(const job::Template& container);

}  // namespace shoal::api::marathon
