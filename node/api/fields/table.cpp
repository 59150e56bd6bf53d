#include "node/api/fields/table.h"

#include "node/api/fields/codec.h"
#include "node/api/fields/status_json.h"

namespace shoal::api {
namespace {

void read_value(const Codec& codec, const nlohmann::ordered_json& source, void* value) {
    if (!codec.accepts(source.type())) return;
    switch (codec.kind) {
        case Kind::Optional:
            return read_value(*codec.item, source, codec.add(value, {}));
        case Kind::List:
            for (const auto& item : source) {
                if (!codec.item->accepts(item.type())) continue;
                read_value(*codec.item, item, codec.add(value, {}));
            }
            return;
        case Kind::Map:
            for (const auto& item : source.items()) {
                read_value(*codec.item, item.value(), codec.add(value, item.key()));
            }
            return;
        case Kind::Struct:
            return codec.table(value).read(source);
        default:
            return codec.assign(value, source);
    }
}

void write_row(const Row& row, nlohmann::json& object) {
    using Presence = Row::Presence;
    if (row.presence == Presence::Never) return;
    if (row.status != nullptr) return put_status(object, std::string{row.name}, *row.status);
    auto value = row.codec->write(row.value);
    if (row.presence == Presence::IfSet && value == nlohmann::json(value.type())) return;
    if (row.presence != Presence::OrNull && value.is_null()) return;
    if (row.presence == Presence::OrNull && value == nlohmann::json(std::string{})) value = nullptr;
    if (!row.name.empty()) {
        object[row.name] = std::move(value);
    } else if (value.is_object()) {
        using JsonObject = nlohmann::json::object_t;
        object.get_ref<JsonObject&>().merge(value.get_ref<JsonObject&>());
    }
}

}  // namespace

bool Codec::accepts(nlohmann::json::value_t type) const {
    using Type = nlohmann::json::value_t;
    const bool is_integer = type == Type::number_unsigned || type == Type::number_integer;
    switch (kind) {
        case Kind::Text:
            return type == Type::string;
        case Kind::Flag:
            return type == Type::boolean;
        case Kind::Unsigned:
            return type == Type::number_unsigned;
        case Kind::Signed:
            return is_integer;
        case Kind::Real:
            return is_integer || type == Type::number_float;
        case Kind::Optional:
            return item->accepts(type);
        case Kind::List:
            return type == Type::array;
        default:
            return type == Type::object;
    }
}

Row row_of(const char* name, void* value, const Codec& codec) {
    return Row{.name = name, .value = value, .codec = &codec}.optional(codec.kind ==
                                                                       Kind::Optional);
}

Row row_of(const char* name, StatusText& value) {
    return {.name = name, .status = &value};
}

Row& Row::when(bool condition) {
    if (!condition) presence = Presence::Never;
    return optional();
}

Row& Row::if_set() {
    presence = Presence::IfSet;
    return optional();
}

Row& Row::or_null() {
    presence = Presence::OrNull;
    return optional(false);
}

Row& Row::optional(bool is_optional) {
    description.is_optional = is_optional;
    return *this;
}

Row& Row::named(const char* json_name) {
    name = json_name;
    return *this;
}

Row& Row::names(Owner owner) {
    description.owner = owner;
    return *this;
}

Row& Row::confidential() {
    description.is_confidential = true;
    return *this;
}

Row& Row::refers_to(const char* schema) {
    description.reference = schema;
    return *this;
}

Row& Row::undescribed() {
    description.is_described = false;
    return *this;
}

Row& Row::at_most(std::uint64_t max) {
    syntax.max = max;
    return *this;
}

Row& Row::may_be_negative() {
    syntax.allows_negative = true;
    return *this;
}

Row& Row::duration() {
    syntax.is_duration = true;
    return *this;
}

Row& Row::fractional_duration() {
    syntax.allows_fraction = true;
    return duration();
}

Row& Row::expects(const char* text) {
    syntax.expectation = text;
    return *this;
}

Row& Row::tolerant() {
    syntax.is_tolerant = true;
    return *this;
}

Row& Row::spelled(Flag flag) {
    syntax.flag = flag;
    return *this;
}

Row& Row::for_nodes() {
    description.is_for_nodes = true;
    return *this;
}

void Table::read(const nlohmann::ordered_json& object) const {
    for (const Row& row : rows) {
        if (row.status != nullptr) {
            *row.status = status_at(object, row.name);
        } else {
            read_value(*row.codec, row.name.empty() ? object : member(object, row.name), row.value);
        }
    }
}

nlohmann::json Table::write() const {
    auto out = nlohmann::json::object();
    for (const Row& row : rows) {
        write_row(row, out);
    }
    return out;
}

}  // namespace shoal::api
