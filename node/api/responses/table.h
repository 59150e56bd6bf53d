// What a table of fields is, and the conversions that follow from it. Only tables.cpp uses these.
#pragma once

#include "node/api/responses/codec.h"

#include <concepts>
#include <cstdint>
#include <utility>

namespace shoal::api {

template <class T>
concept OptionalField = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept ListField = std::same_as<T, std::vector<typename T::value_type>>;
template <class T>
concept MapField = std::same_as<T, std::map<std::string, typename T::mapped_type>>;

template <class T>
concept ObjectField = requires(T& value) {
    table_of(value);
};

// One field of one object. A row without a name stands for the fields of a base class.
class Row {
public:
    template <class T>
    Row(const char* name, T& value)
        : name_(name), value_(&value), codec_(&codec_of<T>()), is_optional_(OptionalField<T>) {}

    // The code of a status text travels beside it, so an object can have only one such text.
    Row(const char* name, StatusText& value) : Row(name, value.text) { status_ = &value; }

    // The field is written only if the condition holds.
    Row& when(bool condition);
    // The field is left out if it is empty, zero or false.
    Row& if_set();
    // An empty text or a missing value is written as null.
    Row& or_null();
    // Overrides whether the shape requires the field. Older agents lack an optional one.
    Row& optional(bool is_optional = true);
    // Overrides the type word in the shape.
    Row& as(const char* type);

    void read(const nlohmann::ordered_json& object) const;
    void write(nlohmann::json& object) const;
    [[nodiscard]] std::string describe(Shapes& shapes) const;

private:
    enum class Presence : std::uint8_t { WithValue, Never, IfSet, OrNull };

    std::string_view name_;
    void* value_;
    const Codec* codec_;
    bool is_optional_;
    Presence presence_ = Presence::WithValue;
    const char* type_ = nullptr;
    StatusText* status_ = nullptr;
};

struct Table {
    const char* name;
    std::vector<Row> rows;

    void read(const nlohmann::ordered_json& object) const;
    [[nodiscard]] nlohmann::json write() const;
    // Adds this shape and those that it uses, and returns its name.
    std::string describe(Shapes& shapes) const;
};

template <class T>
bool has_type_of(const nlohmann::ordered_json& json) {
    if constexpr (OptionalField<T>) return has_type_of<typename T::value_type>(json);
    if (std::same_as<T, std::string>) return json.is_string();
    if (std::same_as<T, bool>) return json.is_boolean();
    if (std::unsigned_integral<T>) return json.is_number_unsigned();
    if (std::integral<T>) return json.is_number_integer();
    if (std::floating_point<T>) return json.is_number();
    return ListField<T> ? json.is_array() : json.is_object();
}

template <class T>
void read_field(const nlohmann::ordered_json& json, void* value) {
    T& out = *static_cast<T*>(value);
    if (!has_type_of<T>(json)) return;
    if constexpr (OptionalField<T>) {
        read_field<typename T::value_type>(json, &out.emplace());
    } else if constexpr (ListField<T>) {
        using Item = typename T::value_type;
        for (const auto& item : json) {
            if (has_type_of<Item>(item)) read_field<Item>(item, &out.emplace_back());
        }
    } else if constexpr (MapField<T>) {
        for (const auto& item : json.items()) {
            read_field<typename T::mapped_type>(item.value(), &out[item.key()]);
        }
    } else if constexpr (ObjectField<T>) {
        table_of(out).read(json);
    } else {
        out = json.get<T>();
    }
}

template <class T>
nlohmann::json write_field(void* value) {
    T& field = *static_cast<T*>(value);
    if constexpr (OptionalField<T>) {
        return field ? write_field<typename T::value_type>(&*field) : nlohmann::json{};
    } else if constexpr (ListField<T>) {
        return write_response(std::move(field));
    } else if constexpr (ObjectField<T>) {
        return table_of(field).write();
    } else {
        return field;
    }
}

template <class T>
std::string describe_field(Shapes& shapes) {
    if constexpr (OptionalField<T>) {
        return describe_field<typename T::value_type>(shapes);
    } else if constexpr (ListField<T>) {
        return "[" + describe_field<typename T::value_type>(shapes) + "]";
    } else if constexpr (MapField<T>) {
        return "{" + describe_field<typename T::mapped_type>(shapes) + "}";
    } else if constexpr (ObjectField<T>) {
        T any;
        return table_of(any).describe(shapes);
    } else if constexpr (std::is_arithmetic_v<T>) {
        return std::same_as<T, bool> ? "flag" : "number";
    } else {
        return std::same_as<T, std::string> ? "text" : "{}";
    }
}

template <class T>
const Codec& codec_of() {
    static constexpr Codec kCodec{read_field<T>, write_field<T>, describe_field<T>};
    return kCodec;
}

}  // namespace shoal::api
