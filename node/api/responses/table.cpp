#include "node/api/responses/table.h"

#include "node/api/responses/status_json.h"

namespace shoal::api {

Row& Row::when(bool condition) {
    if (!condition) presence_ = Presence::Never;
    return optional();
}

Row& Row::if_set() {
    presence_ = Presence::IfSet;
    return optional();
}

Row& Row::or_null() {
    presence_ = Presence::OrNull;
    return optional(false);
}

Row& Row::optional(bool is_optional) {
    is_optional_ = is_optional;
    return *this;
}

Row& Row::as(const char* type) {
    type_ = type;
    return *this;
}

void Row::read(const nlohmann::ordered_json& object) const {
    if (status_ != nullptr) {
        *status_ = status_at(object, name_);
    } else {
        codec_->read(name_.empty() ? object : member(object, name_), value_);
    }
}

void Row::write(nlohmann::json& object) const {
    if (presence_ == Presence::Never) return;
    if (status_ != nullptr) return put_status(object, std::string{name_}, *status_);
    auto value = codec_->write(value_);
    if (presence_ == Presence::IfSet && value == nlohmann::json(value.type())) return;
    if (presence_ != Presence::OrNull && value.is_null()) return;
    if (presence_ == Presence::OrNull && value == nlohmann::json(nlohmann::json::value_t::string))
        value = nullptr;
    if (name_.empty()) {
        using Fields = nlohmann::json::object_t;
        object.get_ref<Fields&>().merge(value.get_ref<Fields&>());
    } else {
        object[name_] = std::move(value);
    }
}

std::string Row::describe(Shapes& shapes) const {
    if (status_ != nullptr) return std::string{name_} + ":status Cause";
    auto type = codec_->describe(shapes);
    if (type_ != nullptr) type = type_;
    if (presence_ == Presence::OrNull) type += "|null";
    return name_.empty() ? type : std::string{name_} + (is_optional_ ? "?:" : ":") + type;
}

void Table::read(const nlohmann::ordered_json& object) const {
    for (const Row& row : rows) {
        row.read(object);
    }
}

nlohmann::json Table::write() const {
    auto out = nlohmann::json::object();
    for (const Row& row : rows) {
        row.write(out);
    }
    return out;
}

std::string Table::describe(Shapes& shapes) const {
    std::string fields;
    for (const Row& row : rows) {
        fields.append(fields.empty() ? "" : " ").append(row.describe(shapes));
    }
    shapes[name] = fields;
    return name;
}

}  // namespace shoal::api
