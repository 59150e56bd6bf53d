// The templates of Swarm in a Compose file. node/job/templates.h says which ones are filled in.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

struct Problem;
struct Service;

// Other text in double braces, such as that of Jinja or Prometheus, is no template.
[[nodiscard]] bool has_template(std::string_view text);

// A template that does more than name a field, such as `{{if .Task.Slot}}`.
[[nodiscard]] bool has_unsupported_template(std::string_view text);

// An external volume is a single one, so its name can only depend on the service.
[[nodiscard]] bool can_name_volume(std::string_view name, bool is_external);

// Asks the nodes to fill in the environment and the host name if these have templates, and gives
// the volumes their names.
void apply_templates(Service& service, const std::string& project, std::vector<Problem>& remarks);

}  // namespace shoal::compose
