#include "node/host/router/job_schema.h"

#include "node/job/members.h"

#include <concepts>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;
namespace form = job::form;

template <class T>
json schema_of_object();

json list_of(json item) {
    return {{"type", "array"}, {"items", std::move(item)}};
}

json either(json one, json other) {
    return {{"anyOf", json::array({std::move(one), std::move(other)})}};
}

json typed(const char* type) {
    return {{"type", type}};
}

// ---- by the type of the field; its value counts for nothing

json shape_of(form::Plain /*as it is*/, const std::string& /*field*/) {
    return typed("string");
}

json shape_of(form::Plain /*as it is*/, const std::integral auto& field) {
    return std::same_as<std::remove_cvref_t<decltype(field)>, bool> ? typed("boolean")
                                                                    : typed("integer");
}

json shape_of(form::Plain /*as it is*/, const job::Ulimit& /*field*/) {
    return {{"type", "object"},
            {"properties", {{"soft", typed("integer")}, {"hard", typed("integer")}}},
            {"required", json::array({"soft", "hard"})}};
}

template <class T>

requires requires(T& item) {
    job::each_member(item, [](const auto&...) {});
}

json shape_of(form::Plain /*as it is*/, const T& /*field*/) {
    return schema_of_object<T>();
}

template <class Item>
json shape_of(form::Plain plain, const std::vector<Item>& /*field*/) {
    return list_of(shape_of(plain, Item{}));
}

template <class Item>
json shape_of(form::Plain plain, const std::map<std::string, Item>& /*field*/) {
    return {{"type", "object"}, {"additionalProperties", shape_of(plain, Item{})}};
}

// ---- by how it is written

template <class T, std::size_t N>
json shape_of(const form::Words<T, N>& words, const T& /*field*/) {
    json out = typed("string");
    for (const auto& [word, meaning] : words.all) {
        out["enum"].push_back(word);
    }
    return out;
}

template <class T>
json shape_of(form::Sparse /*what is said*/, const T& /*field*/) {
    return schema_of_object<T>();
}

json shape_of(form::Cores /*2 or "500m"*/, const auto& /*field*/) {
    return either(typed("number"), typed("string"));
}

json shape_of(form::Ratio /*0.25 or "0.25"*/, const auto& /*field*/) {
    return either(typed("number"), typed("string"));
}

json shape_of(form::Size /*bytes or "64MiB"*/, const auto& /*field*/) {
    return either(typed("integer"), typed("string"));
}

json shape_of(form::ProgramWords /*words, or "" for none*/, const auto& /*field*/) {
    return either(list_of(typed("string")), {{"type", "string"}, {"enum", json::array({""})}});
}

json shape_of(form::Published /*texts*/, const auto& /*field*/) {
    return list_of(typed("string"));
}

json shape_of(form::Exposed /*texts*/, const auto& /*field*/) {
    return list_of(typed("string"));
}

json shape_of(form::Constraints /*texts*/, const auto& /*field*/) {
    return list_of(typed("string"));
}

json shape_of(form::Capabilities /*texts*/, const auto& /*field*/) {
    return list_of(typed("string"));
}

json shape_of(form::CheckTest /*texts*/, const auto& /*field*/) {
    return list_of(typed("string"));
}

json shape_of(form::Octal /*"0644"*/, const auto& /*field*/) {
    return typed("string");
}

json shape_of(form::Span /*milliseconds or "1m30s"*/, const auto& /*field*/) {
    return either(typed("integer"), typed("string"));
}

json shape_of(form::NewPrivileges /*or not said*/, const auto& /*field*/) {
    return typed("boolean");
}

template <class T>
json schema_of_object() {
    json properties = json::object();
    const auto add = [&](const char* name, const char* help, json schema) {
        schema["description"] = help;
        properties[name] = std::move(schema);
    };
    const auto see = [&]<class Form>(const job::Member& member, const Form& how,
                                     const auto& field) {
        if constexpr (std::same_as<Form, form::Content>) {
            add("content", "the content of the file; never returned", typed("string"));
            add("content_base64", "the content in Base64, for binary files", typed("string"));
            add("size", "returned instead of the content",
                {{"type", "integer"}, {"readOnly", true}});
            add("digest", "returned instead of the content",
                {{"type", "string"}, {"readOnly", true}, {"x-confidential", "whole"}});
        } else {
            add(member.name, member.help, shape_of(how, field));
            if (member.is_confidential) properties[member.name]["x-confidential"] = "whole";
        }
    };
    T any{};  // Not const: of a mount that is told, only the members of its kind are seen.
    job::each_member(any, see);
    return {{"type", "object"}, {"properties", std::move(properties)}};
}

}  // namespace

json job_schemas() {
    auto wanted = schema_of_object<job::Spec>();
    wanted["properties"]["name"]["x-owner"] = "job";
    json all = json::array();
    for (const auto& member : wanted["properties"].items()) {
        const auto& key = member.key();
        const bool is_optional = key == "linger_ms" || key == "priority" || key == "preempts" ||
                                 key == "separate_volumes";
        if (!is_optional) all.push_back(key);
    }
    wanted["required"] = json::array({"name", "image"});
    const json told{{"$ref", "#/components/schemas/NewJob"}};
    return {{"RouteSettings", schema_of_object<job::Route>()},
            {"NewJob", std::move(wanted)},
            {"Job", {{"allOf", json::array({told, json{{"required", std::move(all)}}})}}}};
}

}  // namespace shoal::host
