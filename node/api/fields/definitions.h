// Makes SHOAL_SCHEMA and SHOAL_FIELDS define their tables. Of the product, only the source that
// node/api/CMakeLists.txt generates includes this header.
#pragma once

#include "node/api/fields/codec.h"

#include <concepts>

namespace shoal::api {

template <class T>
struct CodecOf {
    static Table table(void* value) { return table_of(*static_cast<T*>(value)); }

    static nlohmann::json write(void* value) { return table(value).write(); }

    static constexpr Codec kCodec{.kind = Kind::Struct, .write = write, .table = table};
};

template <class T, Kind kKind, std::uint64_t kMax = 0>
struct ValueCodec {
    static nlohmann::json write(void* value) { return *static_cast<T*>(value); }

    static void assign(void* value, const nlohmann::ordered_json& json) {
        *static_cast<T*>(value) = json.get<T>();
    }

    static constexpr Codec kCodec{.kind = kKind, .write = write, .assign = assign, .max = kMax};
};

template <>
struct CodecOf<std::string> : ValueCodec<std::string, Kind::Text> {};

template <>
struct CodecOf<bool> : ValueCodec<bool, Kind::Flag> {};

template <>
struct CodecOf<double> : ValueCodec<double, Kind::Real> {};

template <>
struct CodecOf<nlohmann::ordered_json> : ValueCodec<nlohmann::ordered_json, Kind::Json> {};

template <std::integral T>
struct CodecOf<T> : ValueCodec<T, std::is_signed_v<T> ? Kind::Signed : Kind::Unsigned,
                               std::numeric_limits<T>::max()> {};

template <class T>
struct CodecOf<std::optional<T>> {
    static nlohmann::json write(void* value) {
        auto& field = *static_cast<std::optional<T>*>(value);
        return field ? CodecOf<T>::write(&*field) : nlohmann::json{};
    }

    static void* add(void* value, const std::string& /*key*/) {
        return &static_cast<std::optional<T>*>(value)->emplace();
    }

    static constexpr Codec kCodec{.kind = Kind::Optional,
                                  .write = write,
                                  .item = &CodecOf<T>::kCodec,
                                  .add = add};
};

template <class T>
struct CodecOf<std::vector<T>> {
    static nlohmann::json write(void* value) {
        auto out = nlohmann::json::array();
        for (T& item : *static_cast<std::vector<T>*>(value)) {
            out.push_back(CodecOf<T>::write(&item));
        }
        return out;
    }

    static void* add(void* value, const std::string& /*key*/) {
        return &static_cast<std::vector<T>*>(value)->emplace_back();
    }

    static constexpr Codec kCodec{.kind = Kind::List,
                                  .write = write,
                                  .item = &CodecOf<T>::kCodec,
                                  .add = add};
};

template <class T>
struct CodecOf<std::map<std::string, T>> {
    static nlohmann::json write(void* value) {
        auto out = nlohmann::json::object();
        for (auto& [key, item] : *static_cast<std::map<std::string, T>*>(value)) {
            out[key] = CodecOf<T>::write(&item);
        }
        return out;
    }

    static void* add(void* value, const std::string& key) {
        return &(*static_cast<std::map<std::string, T>*>(value))[key];
    }

    static constexpr Codec kCodec{.kind = Kind::Map,
                                  .write = write,
                                  .item = &CodecOf<T>::kCodec,
                                  .add = add};
};

template <class T>
[[nodiscard]] Row row_of(const char* name, T& value) {
    return row_of(name, &value, CodecOf<T>::kCodec);
}

template <class T>
[[nodiscard]] Row flat_row_of(T& value) {
    static_assert(CodecOf<T>::kCodec.kind == Kind::Struct || CodecOf<T>::kCodec.kind == Kind::Json);
    return row_of("", value);
}

}  // namespace shoal::api

// The rows of a table. An expression in a row reaches the struct as `value`.
#define ROW(field) row_of(#field, value.field)
// The fields of a member, or of a base class, stand directly in the JSON object.
#define FLAT(field) flat_row_of(value.field)
#define BASE(Struct) flat_row_of<Struct>(value)

// NOLINTBEGIN(misc-definitions-in-headers): only one source expands this definition.
#undef SHOAL_SCHEMA
#define SHOAL_SCHEMA(name, Struct, ...)                         \
    template <>                                                 \
    Table table_of(std::add_lvalue_reference_t<Struct> value) { \
        return {name, {__VA_ARGS__}};                           \
    }                                                           \
    static_assert(true, "a semicolon follows the macro")
// NOLINTEND(misc-definitions-in-headers)
