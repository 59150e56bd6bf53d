#include "node/api/fields/schema.h"

#include "node/api/endpoints/common.h"
#include "node/api/fields/codec.h"

#include <array>

namespace shoal::api {
namespace {

using nlohmann::json;

constexpr std::array kOwnerNames{"",    "job",     "replica", "volume",  "project",
                                 "key", "service", "entry",   "subject", "warning"};

json type_schema(const char* type) {
    return {{"type", type}};
}

json either_type(const char* first, const char* second) {
    return {{"anyOf", json::array({type_schema(first), type_schema(second)})}};
}

json reference_to(const std::string& name) {
    return {{"$ref", "#/components/schemas/" + name}};
}

// A schema with a reference may have no other member.
json nullable(json schema) {
    if (schema.contains("$ref")) {
        schema = {{"type", "object"}, {"allOf", json::array({std::move(schema)})}};
    }
    schema["nullable"] = true;
    return schema;
}

json text_schema(const Row::Description& description) {
    auto out = type_schema("string");
    if (description.is_confidential) out["x-confidential"] = "whole";
    if (description.owner != Owner::None) {
        out["x-owner"] = kOwnerNames.at(static_cast<std::size_t>(description.owner));
    }
    return out;
}

json value_schema(const Row& row, const Codec& codec, void* value, json& named) {
    const auto item = [&] { return value_schema(row, *codec.item, codec.add(value, {}), named); };
    const char* reference = row.description.reference;
    switch (codec.kind) {
        case Kind::Text:
            return text_schema(row.description);
        case Kind::Flag:
            if (row.syntax.flag == Row::Flag::DigitOrWord) return either_type("boolean", "number");
            return type_schema(row.syntax.flag == Row::Flag::Number ? "number" : "boolean");
        case Kind::Json:
            return reference == nullptr ? type_schema("object") : reference_to(reference);
        case Kind::Optional:
            // A missing field is left out, but a missing item is null.
            return &codec == row.codec ? item() : nullable(item());
        case Kind::List:
            return {{"type", "array"}, {"items", item()}};
        case Kind::Map:
            return {{"type", "object"}, {"additionalProperties", item()}};
        case Kind::Struct:
            return reference == nullptr ? schema_of(codec.table(value), named)
                                        : reference_to(reference);
        default:
            return row.syntax.is_duration ? either_type("number", "string") : type_schema("number");
    }
}

// `own` gets the fields, and `parts` the references to the named schemas that the object includes.
void add_fields(const Table& table, json& own, json& parts, json& named) {
    for (const Row& row : table.rows) {
        if (!row.description.is_described) continue;
        auto schema = schema_of(row, named);
        if (!row.name.empty()) {
            own["properties"][row.name] = std::move(schema);
            if (!row.description.is_optional) own["required"].push_back(row.name);
        } else if (schema.contains("$ref")) {
            parts.push_back(std::move(schema));
        } else {
            add_fields(row.codec->table(row.value), own, parts, named);
        }
        StatusCause cause;
        if (row.status != nullptr) parts.push_back(schema_of(table_of(cause), named));
    }
}

}  // namespace

json schema_of(const Row& row, json& named) {
    if (row.status != nullptr) return {{"type", "string"}, {"x-confidential", "output"}};
    auto out = value_schema(row, *row.codec, row.value, named);
    return row.presence == Row::Presence::OrNull ? nullable(std::move(out)) : out;
}

json schema_of(const Table& table, json& named) {
    auto own = type_schema("object");
    auto parts = json::array();
    add_fields(table, own, parts, named);
    if (parts.empty() || own.contains("properties")) parts.push_back(std::move(own));
    auto out = parts.size() == 1 ? parts.front() : json{{"allOf", std::move(parts)}};
    if (table.schema_name == nullptr) return out;
    named[table.schema_name] = std::move(out);
    return reference_to(table.schema_name);
}

}  // namespace shoal::api
