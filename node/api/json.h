// Reads fields of untrusted JSON by name, without exceptions. A field that is missing or of another
// type reads as empty. Prefer the structs in endpoints/, where a misspelt name does not compile.
#pragma once

#include <concepts>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace shoal::api {

template <class T>
concept AnyJson = std::same_as<T, nlohmann::json> || std::same_as<T, nlohmann::ordered_json>;

template <AnyJson Document>
[[nodiscard]] const Document& member(const Document& object, std::string_view name) {
    static const Document kNull;
    const auto found = object.find(name);
    return found == object.end() ? kNull : *found;
}

template <AnyJson Document>
[[nodiscard]] const Document& items_at(const Document& object, std::string_view name) {
    static const Document kEmpty = Document::array();
    const auto& value = member(object, name);
    return value.is_array() ? value : kEmpty;
}

[[nodiscard]] std::string text_at(const AnyJson auto& object, std::string_view name) {
    const auto& value = member(object, name);
    return value.is_string() ? value.template get<std::string>() : std::string{};
}

[[nodiscard]] std::uint64_t count_at(const AnyJson auto& object, std::string_view name) {
    const auto& value = member(object, name);
    return value.is_number_unsigned() ? value.template get<std::uint64_t>() : 0;
}

[[nodiscard]] bool is_set(const AnyJson auto& object, std::string_view name) {
    const auto& value = member(object, name);
    return value.is_boolean() && value.template get<bool>();
}

}  // namespace shoal::api
