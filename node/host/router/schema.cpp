#include "node/host/router/schema.h"

#include <sstream>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr std::string_view kOrNull = "|null";

json reference_to(std::string_view shape) {
    return {{"$ref", "#/components/schemas/" + std::string{shape}}};
}

// A schema that refers to another one may say nothing besides.
json or_null(json schema) {
    if (schema.contains("$ref")) {
        schema = {{"type", "object"}, {"allOf", json::array({std::move(schema)})}};
    }
    schema["nullable"] = true;
    return schema;
}

}  // namespace

std::vector<NamedType> parse_members(std::string_view text) {
    std::vector<NamedType> out;
    std::istringstream words{std::string{text}};
    for (std::string word; words >> word;) {
        const auto colon = word.find(':');
        if (colon == std::string::npos) {
            out.push_back({.type = std::move(word)});
            continue;
        }
        NamedType member{.name = word.substr(0, colon), .type = word.substr(colon + 1)};
        member.optional = member.name.ends_with('?');
        member.for_nodes = member.name.ends_with('!');
        if (member.optional || member.for_nodes) member.name.pop_back();
        out.push_back(std::move(member));
    }
    return out;
}

bool takes_json(std::string_view text) {
    return !text.empty() && text != "bytes";
}

json schema_of_type(std::string_view type) {
    if (type.ends_with(kOrNull)) {
        return or_null(schema_of_type(type.substr(0, type.size() - kOrNull.size())));
    }
    if (type == "{}") return {{"type", "object"}};
    if (type.starts_with('[')) {
        return {{"type", "array"}, {"items", schema_of_type(type.substr(1, type.size() - 2))}};
    }
    if (type.starts_with('{')) {
        return {{"type", "object"},
                {"additionalProperties", schema_of_type(type.substr(1, type.size() - 2))}};
    }
    if (const auto bar = type.find('|'); bar != std::string_view::npos) {
        return {{"anyOf", json::array({schema_of_type(type.substr(0, bar)),
                                       schema_of_type(type.substr(bar + 1))})}};
    }
    if (type == "text") return {{"type", "string"}};
    if (type == "number") return {{"type", "number"}};
    if (type == "flag") return {{"type", "boolean"}};
    if (type == "bytes") return {{"type", "string"}, {"format", "binary"}};
    if (type == "secret") return {{"type", "string"}, {"x-confidential", "whole"}};
    if (type == "status") return {{"type", "string"}, {"x-confidential", "output"}};
    if (type.front() >= 'a') return {{"type", "string"}, {"x-owner", type}};
    return reference_to(type);
}

json schema_of(std::string_view text) {
    json parts = json::array();
    json properties = json::object();
    json required = json::array();
    for (const auto& member : parse_members(text)) {
        if (member.name.empty()) {
            parts.push_back(schema_of_type(member.type));
            continue;
        }
        properties[member.name] = schema_of_type(member.type);
        if (!member.optional) required.push_back(member.name);
    }
    if (!properties.empty()) {
        json own{{"type", "object"}, {"properties", std::move(properties)}};
        if (!required.empty()) own["required"] = std::move(required);
        parts.push_back(std::move(own));
    }
    return parts.size() == 1 ? parts.front() : json{{"allOf", std::move(parts)}};
}

}  // namespace shoal::host
