#include "node/host/router/field_reader.h"

#include "node/api/fields/request.h"

#include <algorithm>
#include <utility>

namespace shoal::host {

using api::canonical_field;
using api::is_zero_value;
using nlohmann::json;

FieldReader::FieldReader(const json& object, std::string& error, std::string path)
    : object_(object), error_(error), path_(std::move(path)) {
    if (!object.is_object() && !object.is_null() && error_.empty()) {
        error_ = path_ + "expected an object";
    }
}

const json& FieldReader::value(std::string_view name) {
    static const json kMissing;
    const auto& wanted = *read_.insert(canonical_field(name)).first;
    if (!object_.is_object()) return kMissing;
    const auto exact = object_.find(name);
    if (exact != object_.end() && !exact->is_null()) return *exact;
    for (auto at = object_.begin(); at != object_.end(); ++at) {
        if (!at->is_null() && canonical_field(at.key()) == wanted) return *at;
    }
    return kMissing;
}

std::string FieldReader::text(std::string_view name) {
    const auto& found = value(name);
    if (found.is_string()) return found.get<std::string>();
    if (!found.is_null()) refuse(name, "expected a string");
    return {};
}

bool FieldReader::flag(std::string_view name) {
    const auto& found = value(name);
    if (!found.is_boolean() && !found.is_null()) refuse(name, "expected true or false");
    return found == true;
}

std::uint32_t FieldReader::number(std::string_view name, std::uint32_t max,
                                  std::uint32_t otherwise) {
    const auto& found = value(name);
    if (found.is_number_unsigned() && found <= max) return found.get<std::uint32_t>();
    if (!found.is_null()) refuse(name, "expected a number from 0 to " + std::to_string(max));
    return otherwise;
}

std::vector<std::string> FieldReader::texts(std::string_view name) {
    const auto& found = value(name);
    const auto is_string = [](const json& item) { return item.is_string(); };
    if (found.is_array() && std::all_of(found.begin(), found.end(), is_string)) {
        return found.get<std::vector<std::string>>();
    }
    if (!found.is_null()) refuse(name, "expected a list of strings");
    return {};
}

std::map<std::string, std::string> FieldReader::text_map(std::string_view name) {
    auto object = nested(name);
    std::map<std::string, std::string> out;
    for (const auto& key : object.names()) {
        out[key] = object.text(key);
    }
    return out;
}

FieldReader FieldReader::nested(std::string_view name) {
    return {value(name), error_, path_ + std::string{name} + ": "};
}

std::vector<std::string> FieldReader::names() const {
    std::vector<std::string> out;
    for (auto at = object_.begin(); object_.is_object() && at != object_.end(); ++at) {
        if (!at->is_null()) out.push_back(at.key());
    }
    return out;
}

void FieldReader::skip(std::initializer_list<std::string_view> names) {
    for (const auto name : names) {
        read_.insert(canonical_field(name));
    }
}

void FieldReader::refuse(std::string_view name, std::string_view why) {
    if (error_.empty()) error_.append(path_).append(name).append(": ").append(why);
}

void FieldReader::refuse_set(std::initializer_list<std::string_view> names, std::string_view why) {
    for (const auto name : names) {
        if (!is_zero_value(value(name))) refuse(name, why);
    }
}

std::vector<std::string> FieldReader::unread() const {
    auto out = names();
    std::erase_if(out, [&](const std::string& name) {
        return read_.contains(canonical_field(name)) || is_zero_value(object_[name]);
    });
    return out;
}

void FieldReader::refuse_unread() {
    for (const auto& name : unread()) {
        refuse(name, "unknown field");
    }
}

json stored_fields(const std::string& text) {
    // What other nodes wrote is not trusted to be shallow.
    constexpr int kDepthMax = 8;
    const auto is_shallow = [](int depth, json::parse_event_t /*event*/, json& /*parsed*/) {
        return depth < kDepthMax;
    };
    auto out = text.empty() ? json{} : json::parse(text, is_shallow, false);
    return out.is_object() ? out : json::object();
}

}  // namespace shoal::host
