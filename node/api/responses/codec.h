// Converts the structs of this folder from and to JSON, by their tables in tables.cpp.
#pragma once

#include "node/base/status_text.h"

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

namespace shoal::api {

// The fields of each named type, in the notation of node/host/router/schema.h.
using Shapes = std::map<std::string, std::string>;

// The conversions of one type. They take untyped pointers, so that they are compiled only once.
struct Codec {
    void (*read)(const nlohmann::ordered_json& json, void* value);
    nlohmann::json (*write)(void* value);
    std::string (*describe)(Shapes& shapes);
};

template <class T>
const Codec& codec_of();

// Never fails, because the agent may be older or newer: an unknown field is ignored, and a field
// that is missing or has another type keeps its default.
template <class T>
[[nodiscard]] T read_response(const nlohmann::ordered_json& json) {
    T out;
    codec_of<T>().read(json, &out);
    return out;
}

template <class T>
[[nodiscard]] nlohmann::json write_response(T value) {
    return codec_of<T>().write(&value);
}

template <class T>
[[nodiscard]] nlohmann::json write_response(std::vector<T> values) {
    auto out = nlohmann::json::array();
    for (T& value : values) {
        out.push_back(codec_of<T>().write(&value));
    }
    return out;
}

// Returns the value of an optional field, or one whose own fields are all empty.
template <class T>
[[nodiscard]] const T& or_empty(const std::optional<T>& field) {
    static const T kEmpty{};
    return field ? *field : kEmpty;
}

[[nodiscard]] const Shapes& response_shapes();

}  // namespace shoal::api
