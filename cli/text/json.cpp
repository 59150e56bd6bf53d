#include "cli/text/json.h"

#include "node/api/json_depth.h"

namespace shoal::cli {

std::optional<Json> parse_json(std::string_view text) {
    // Responses and groups of Marathon apps can be deeper than the body of a request.
    constexpr std::size_t kLevelsMax = 8 * api::kBodyLevelsMax;
    if (api::is_deeper_than(text, kLevelsMax)) return std::nullopt;
    auto json = Json::parse(text, nullptr, false);
    if (json.is_discarded()) return std::nullopt;
    return json;
}

std::string dump(const Json& json, int indent) {
    return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

double number_at(const Json& object, const char* name) {
    const auto& value = member(object, name);
    return value.is_number() ? value.get<double>() : 0;
}

std::vector<std::string> texts_at(const Json& object, const char* name) {
    std::vector<std::string> out;
    const auto& value = member(object, name);
    if (value.is_string()) return {value.get<std::string>()};
    if (!value.is_array()) return out;
    for (const auto& item : value) {
        if (item.is_string()) out.push_back(item.get<std::string>());
    }
    return out;
}

}  // namespace shoal::cli
