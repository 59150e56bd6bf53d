// The table of a struct's fields. Its JSON, its query parameters and its schema follow from it.
#pragma once

#include "node/base/status_text.h"

#include <cstdint>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::api {

struct Codec;

// The kind of object that a text names. An access token sees the enclosing JSON object, or the item
// of a list, only if its grant covers that owner.
enum class Owner : std::uint8_t {
    None,
    Job,
    Replica,
    Volume,
    Project,
    Key,
    Service,
    Entry,    // a key of the cluster state
    Subject,  // the subject of an event
    Warning,  // the text of a warning
};

// One field of one object. A row without a name stands for all fields of a nested struct.
struct Row {
    enum class Presence : std::uint8_t { WithValue, Never, IfSet, OrNull };

    struct Description {
        bool is_optional = false;
        bool is_confidential = false;
        bool is_described = true;
        bool is_for_nodes = false;
        Owner owner = Owner::None;
        const char* reference = nullptr;
    };

    // The spelling of a boolean in a query, and its type in the schema.
    enum class Flag : std::uint8_t { Word, Digit, DigitOrWord, Number };

    struct Syntax {
        std::uint64_t max = std::numeric_limits<std::uint64_t>::max();
        const char* expectation = nullptr;
        bool is_duration = false;
        bool allows_fraction = false;
        bool allows_negative = false;
        bool is_tolerant = false;
        Flag flag = Flag::Word;
    };

    // The field is written only if the condition holds.
    Row& when(bool condition);
    // The field is left out if it is empty, zero or false.
    Row& if_set();
    // An empty text or a missing value is written as null.
    Row& or_null();
    // Overrides whether the schema requires the field. Older agents lack an optional field.
    Row& optional(bool is_optional = true);
    // Gives the field another name in JSON than in the struct.
    Row& named(const char* json_name);

    Row& names(Owner owner);
    // Only callers that may deploy the owning job see the text.
    Row& confidential();
    // The JSON value has the named schema of node/host/router/job_schema.h.
    Row& refers_to(const char* schema);
    // The schema leaves the field out, because a schema that the table refers to has it.
    Row& undescribed();

    // A request with a larger number is refused.
    Row& at_most(std::uint64_t max);
    // A request may give every value of the field's signed type.
    Row& may_be_negative();
    // A request may also give the milliseconds as a text, such as "1m30s".
    Row& duration();
    // The same, and a number may have a fraction, which is dropped.
    Row& fractional_duration();
    // The error for an invalid value in a request is "NAME: TEXT".
    Row& expects(const char* text);
    // An invalid value in a request counts as missing. This does not apply to nested values.
    Row& tolerant();
    Row& spelled(Flag flag);
    // The query parameter is accepted only from other nodes of the cluster.
    Row& for_nodes();

    std::string_view name{};
    void* value = nullptr;
    const Codec* codec = nullptr;
    StatusText* status = nullptr;  // its code travels beside it, so an object has only one
    Presence presence = Presence::WithValue;
    Description description{};
    Syntax syntax{};
};

struct Table {
    const char* schema_name = nullptr;  // null: OpenAPI lists the fields wherever they are used
    std::vector<Row> rows{};

    void read(const nlohmann::ordered_json& object) const;
    [[nodiscard]] nlohmann::json write() const;
};

template <class T>
Table table_of(T& value) = delete;

// Never fails, because the agent may be older or newer: an unknown field is ignored, and a field
// that is missing or has another type keeps its default.
template <class T>
[[nodiscard]] T read_response(const nlohmann::ordered_json& json) {
    T out;
    table_of(out).read(json);
    return out;
}

template <class T>
[[nodiscard]] nlohmann::json write_json(T value) {
    return table_of(value).write();
}

template <class T>
[[nodiscard]] nlohmann::json write_json(std::vector<T> values) {
    auto out = nlohmann::json::array();
    for (T& value : values) {
        out.push_back(table_of(value).write());
    }
    return out;
}

// Returns the value of an optional field, or one whose own fields are all empty.
template <class T>
[[nodiscard]] const T& or_empty(const std::optional<T>& field) {
    static const T kEmpty{};
    return field ? *field : kEmpty;
}

}  // namespace shoal::api

// SHOAL_SCHEMA(NAME, STRUCT, ROWS..) follows a struct that has a name in OpenAPI, and
// SHOAL_FIELDS(STRUCT, ROWS..) any other struct. Here they only declare table_of(). The rows are
// compiled once, in a generated source that includes definitions.h and then all of endpoints/.
#define SHOAL_SCHEMA(name, Struct, ...) \
    template <>                         \
    Table table_of(std::add_lvalue_reference_t<Struct> value)
#define SHOAL_FIELDS(...) SHOAL_SCHEMA(nullptr, __VA_ARGS__)
