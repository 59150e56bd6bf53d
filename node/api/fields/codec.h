// Access to a field through an untyped pointer, so that each conversion is compiled only once.
#pragma once

#include "node/api/fields/table.h"

namespace shoal::api {

enum class Kind : std::uint8_t {
    Text,
    Flag,
    Unsigned,
    Signed,
    Real,
    Json,
    Optional,
    List,
    Map,
    Struct,
};

struct Codec {
    Kind kind = Kind::Text;
    nlohmann::json (*write)(void* value) = nullptr;

    // For the kinds from Text to Json. The JSON value must have that kind.
    void (*assign)(void* value, const nlohmann::ordered_json& json) = nullptr;
    std::uint64_t max = 0;  // the largest value of an integer type

    // For Optional, List and Map. `add` returns a new item; only a map uses the key.
    const Codec* item = nullptr;
    void* (*add)(void* value, const std::string& key) = nullptr;

    // For Struct.
    Table (*table)(void* value) = nullptr;

    [[nodiscard]] bool accepts(nlohmann::json::value_t type) const;
};

[[nodiscard]] Row row_of(const char* name, void* value, const Codec& codec);
[[nodiscard]] Row row_of(const char* name, StatusText& value);

}  // namespace shoal::api
