// `shoal run --probe`, `--service`, `--init-container` and `--sidecar`. Each function converts one
// value to the JSON that the API takes.
#pragma once

#include "cli/text/json.h"
#include "node/base/result.h"

#include <string>

namespace shoal::cli {

[[nodiscard]] Result<Json> parse_probe_flag(const std::string& text);
[[nodiscard]] Result<Json> parse_service_flag(const std::string& text);
[[nodiscard]] Result<Json> parse_init_container_flag(const std::string& text);
[[nodiscard]] Result<Json> parse_sidecar_flag(const std::string& text);

// Joins the services that have the same name, and gives each additional container the job's mounts
// and, unless it names one, the job's image.
void complete_pod_flags(Json& job);

}  // namespace shoal::cli
