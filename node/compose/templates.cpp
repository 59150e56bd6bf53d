#include "node/compose/templates.h"

#include <algorithm>
#include <array>

namespace shoal::compose {

bool has_template(std::string_view text) {
    constexpr auto kFields = std::to_array<std::string_view>(
        {".Service.ID", ".Service.Name", ".Service.Labels", ".Node.ID", ".Node.Hostname",
         ".Node.Platform", ".Task.ID", ".Task.Name", ".Task.Slot"});
    for (;;) {
        const auto open = text.find("{{");
        const auto close = text.find("}}", open);
        if (close == std::string_view::npos) return false;
        const auto action = text.substr(open, close - open);
        const auto is_used = [&](std::string_view field) {
            return action.find(field) != std::string_view::npos;
        };
        if (std::any_of(kFields.begin(), kFields.end(), is_used)) return true;
        text.remove_prefix(close);
    }
}

}  // namespace shoal::compose
