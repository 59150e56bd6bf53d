#include "cli/text/utf8_check.h"

#include "node/base/utf8.h"

#include <fmt/format.h>

#include <optional>

namespace shoal::cli {
namespace {

// The value itself is not shown, because it may be a secret.
std::optional<std::string> place_without_utf8(const Json& value, const std::string& place) {
    if (value.is_string() && !is_utf8(value.get_ref<const std::string&>())) return place;
    if (!value.is_structured()) return std::nullopt;
    const char* dot = place.empty() ? "" : ".";
    for (const auto& item : value.items()) {
        if (!is_utf8(item.key())) return "a name in " + place;
        const auto below = value.is_array() ? fmt::format("{}[{}]", place, item.key())
                                            : fmt::format("{}{}{}", place, dot, item.key());
        if (auto found = place_without_utf8(item.value(), below)) return found;
    }
    return std::nullopt;
}

}  // namespace

Outcome<void> check_utf8(const Json& body, const std::string& wanted) {
    const auto place = place_without_utf8(body, {});
    if (!place) return {};
    return failed({Exit::Usage, wanted, *place + " is not valid UTF-8",
                   "convert it with iconv, or pass binary data in a file or as base64"});
}

}  // namespace shoal::cli
