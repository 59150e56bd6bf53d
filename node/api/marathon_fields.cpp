#include "node/api/marathon_fields.h"

#include "node/api/nearest.h"

#include <algorithm>
#include <cmath>
#include <cstddef>

namespace shoal::api::marathon {
namespace {

using nlohmann::json;

constexpr std::size_t kNotesMax = 32;
constexpr std::size_t kItemsMax = 1024;

bool is_set(const json& value) {
    if (value.is_string()) return !value.get_ref<const std::string&>().empty();
    return !value.empty() && value != false && value != 0;
}

void add_note(std::vector<std::string>& notes, std::string path, std::string_view text) {
    if (notes.size() < kNotesMax) notes.push_back(path.append(": ").append(text));
}

}  // namespace

Fields::Fields(const json& object, App& app, std::string path)
    : object_(object), app_(app), path_(std::move(path)) {
    if (!object.is_object() && !object.is_null()) {
        add_note(app_.refusals, path_.empty() ? "app" : path_, "expected an object");
    }
}

const json& Fields::value(std::string_view name) {
    static const json kMissing;
    known_.push_back(name);
    const auto found = object_.find(name);
    return found == object_.end() ? kMissing : *found;
}

std::string Fields::text(std::string_view name) {
    const auto& found = value(name);
    auto out = found.is_string() ? found.get<std::string>() : std::string{};
    if ((!found.is_string() && !found.is_null()) || out.find('\0') != std::string::npos) {
        refuse(name, "expected a string without NUL bytes");
    }
    return out;
}

bool Fields::flag(std::string_view name) {
    const auto& found = value(name);
    if (!found.is_boolean() && !found.is_null()) refuse(name, "expected true or false");
    return found == true;
}

double Fields::number(std::string_view name, std::uint32_t max, double otherwise) {
    const auto& found = value(name);
    const double out = found.is_number() ? found.get<double>() : -1;
    if (out >= 0 && out <= max) return out;
    if (!found.is_null()) refuse(name, "expected a number from 0 to " + std::to_string(max));
    return otherwise;
}

std::uint32_t Fields::count(std::string_view name, std::uint32_t max, std::uint32_t otherwise) {
    const double out = number(name, max, otherwise);
    if (out != std::floor(out)) refuse(name, "expected a whole number");
    return static_cast<std::uint32_t>(out);
}

std::uint16_t Fields::port(std::string_view name) {
    return static_cast<std::uint16_t>(count(name, 65'535));
}

std::uint32_t Fields::seconds(std::string_view name, double otherwise) {
    return static_cast<std::uint32_t>(std::lround(number(name, 86'400, otherwise) * 1000));
}

const json& Fields::list(std::string_view name) {
    static const json kEmpty = json::array();
    const auto& found = value(name);
    if (found.is_array() && found.size() <= kItemsMax) return found;
    if (!found.is_null()) refuse(name, "expected a list of at most 1024 items");
    return kEmpty;
}

std::map<std::string, std::string> Fields::text_map(std::string_view name) {
    std::map<std::string, std::string> out;
    auto from = object(name);
    if (!from.object_.is_object()) return out;
    for (auto at = from.object_.begin(); at != from.object_.end(); ++at) {
        if (at->contains("secret")) {
            from.refuse(at.key(), "a secret cannot be a variable; mount it with a shoal job file");
        } else {
            out[at.key()] = from.text(at.key());
        }
    }
    return out;
}

Fields Fields::object(std::string_view name) {
    return {value(name), app_, path_of(name)};
}

std::vector<Fields> Fields::objects(std::string_view name) {
    std::vector<Fields> out;
    for (const auto& item : list(name)) {
        out.emplace_back(item, app_, path_of(name) + "[" + std::to_string(out.size()) + "]");
    }
    return out;
}

void Fields::refuse(std::string_view name, std::string_view why) {
    add_note(app_.refusals, path_of(name), why);
}

void Fields::remark(std::string_view name, std::string_view text) {
    add_note(app_.remarks, path_of(name), text);
}

void Fields::refuse_set(Names names, std::string_view why) {
    for (const auto name : names) {
        if (is_set(value(name))) refuse(name, why);
    }
}

void Fields::ignore(Names names, std::string_view why) {
    for (const auto name : names) {
        if (is_set(value(name))) note_ignored(name, why);
    }
}

void Fields::skip(Names names) {
    known_.insert(known_.end(), names);
}

void Fields::finish() {
    if (!object_.is_object()) return;
    for (auto at = object_.begin(); at != object_.end() && app_.ignored.size() < kNotesMax; ++at) {
        if (!is_set(*at) || std::ranges::find(known_, at.key()) != known_.end()) continue;
        std::string why = "the member is unknown";
        if (const auto meant = nearest(at.key().substr(0, 64), known_)) {
            why.append("; did you mean '").append(*meant).append("'?");
        }
        note_ignored(at.key(), why);
    }
}

std::string Fields::path_of(std::string_view name) const {
    return (path_.empty() ? std::string{} : path_ + ".").append(name.substr(0, 64));
}

void Fields::note_ignored(std::string_view name, std::string_view why) {
    if (app_.ignored.size() < kNotesMax) app_.ignored.push_back(path_of(name));
    remark(name, std::string{"ignored: "}.append(why));
}

}  // namespace shoal::api::marathon
