// The templates of Swarm, such as `{{.Task.Slot}}`. They are recognised, and not filled in.
#pragma once

#include <string_view>

namespace shoal::compose {

// Other text in double braces, such as that of Jinja or Prometheus, is no template.
[[nodiscard]] bool has_template(std::string_view text);

}  // namespace shoal::compose
