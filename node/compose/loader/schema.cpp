#include "node/compose/loader/schema.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compose/loader/keys.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

// In C++23, the adapter asks whether these two classes convert to JSON while their iterators are
// still incomplete, which is an error. The empty serializers answer that they do not.
namespace valijson::adapters {
class NlohmannJsonArray;
class NlohmannJsonObject;
}  // namespace valijson::adapters

template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonArray> {};

template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonObject> {};

#include <valijson/adapters/nlohmann_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validation_results.hpp>
#include <valijson/validator.hpp>

namespace shoal::compose {
namespace {

using Document = nlohmann::json;

// The validator's regular expressions recurse for each character, and it compares each item of a
// list with each other.
constexpr std::size_t kTextMax = 512;
constexpr std::size_t kItemsMax = 1024;

struct Compiled {
    Document json = Document::parse(schema_text());
    valijson::Schema schema{};

    Compiled() {
        // Keys that other tools add, which files carry along wherever they go.
        auto& service = json["definitions"]["service"]["properties"];
        service["exclude_from_hc"] = Document::object();
        // And younger ones of the specification itself.
        service["pre_start"] = Document::object();
        service["triggers"] = Document::object();  // of the entries of `jobs` (batch.h)
        for (auto& form : service["build"]["oneOf"]) {
            if (form.contains("properties")) {
                form["properties"]["no_cache_filter"] = Document::object();
            }
        }
        for (auto& form : service["volumes"]["items"]["oneOf"]) {
            if (!form.contains("properties")) continue;
            for (const auto* key : {"content", "is_directory", "isDirectory"}) {
                form["properties"][key] = Document::object();
            }
        }
        const valijson::adapters::NlohmannJsonAdapter adapter{json};
        valijson::SchemaParser{}.populateSchema(adapter, schema);
    }
};

const Compiled& compiled() {
    static const Compiled instance;
    return instance;
}

std::optional<Problem> too_large(const Value& value) {
    if (value.items.size() > kItemsMax)
        return Problem{value.mark, "a list of more than 1024 items"};
    for (const auto& item : value.items) {
        if (auto found = too_large(item)) return found;
    }
    for (const auto& member : value.members) {
        if (member.key.size() > kTextMax) {
            return Problem{member.mark,
                           "key " + shown(member.key) + " is longer than 512 characters"};
        }
        if (auto found = too_large(member.value)) return found;
    }
    return std::nullopt;
}

// True for lists in which the last of two equal keys counts. There the same entry twice is no
// mistake.
bool may_repeat(std::string_view key) {
    return key == "environment" || key == "labels";
}

// The value for the validator, with long texts cut: it looks at their beginning at most.
Document shortened(const Value& value) {
    switch (value.kind) {
        case Value::Kind::Null:
            return nullptr;
        case Value::Kind::Truth:
            return value.is_truth(true);
        case Value::Kind::Integer:
            return parse_number<std::int64_t>(value.text).value_or(1);
        case Value::Kind::Decimal:
            return parse_number<double>(value.text).value_or(1.5);
        case Value::Kind::Text:
            return value.text.substr(0, kTextMax);
        case Value::Kind::List: {
            auto out = Document::array();
            for (const auto& item : value.items) {
                out.push_back(shortened(item));
            }
            return out;
        }
        case Value::Kind::Map:
            break;
    }
    auto out = Document::object();
    for (const auto& member : value.members) {
        auto json = shortened(member.value);
        if (may_repeat(member.key) && json.is_array()) {
            std::sort(json.begin(), json.end());
            json.erase(std::unique(json.begin(), json.end()), json.end());
        }
        out[member.key] = std::move(json);
    }
    return out;
}

// {"<root>", "[services]", "[web]", "[0]"}: the last place that exists, and the way there.
struct Place {
    const Value* value = nullptr;
    Path path{};
};

Place place_of(const Value& root, const std::vector<std::string>& context) {
    Place out{&root, {}};
    for (const auto& part : context) {
        if (!part.starts_with('[') || !part.ends_with(']')) continue;
        const auto key = part.substr(1, part.size() - 2);
        const Value* next = nullptr;
        if (out.value->kind == Value::Kind::List) {
            std::size_t index = 0;
            for (const char c : key.substr(0, 6)) {
                index = index * 10 + static_cast<std::size_t>(c - '0');
            }
            if (index < out.value->items.size()) next = &out.value->items[index];
            out.path.push_back(part);
        } else {
            next = out.value->find(key);
            out.path.push_back(key);
        }
        if (next == nullptr) break;
        out.value = next;
    }
    return out;
}

// The validator ends its sentence on a key that may not be there with "...: 'key'."
std::string key_at_end(const std::string& sentence) {
    const auto last = sentence.rfind('\'');
    if (last == std::string::npos || last == 0) return {};
    const auto first = sentence.rfind('\'', last - 1);
    return first == std::string::npos ? std::string{}
                                      : sentence.substr(first + 1, last - first - 1);
}

Problem problem_of(const Value& root, const valijson::ValidationResults::Error& error) {
    const auto place = place_of(root, error.context);
    const auto where = place.path.empty() ? "the file" : to_string(place.path);
    if (error.description.starts_with("Object contains a property")) {
        const auto key = key_at_end(error.description);
        for (const auto& member : place.value->members) {
            if (member.key != key) continue;
            return {member.mark, "unknown key " + shown(key) + " in " + where +
                                     "; the Compose specification does not allow it there"};
        }
    }
    if (error.description.starts_with("Missing required property")) {
        return {place.value->mark,
                where + ": key " + shown(key_at_end(error.description)) + " is missing"};
    }
    if (error.description.starts_with("Elements at indexes")) {
        return {place.value->mark, where + ": two items are the same; remove the duplicate"};
    }
    if (!is_said(*place.value)) {
        const bool is_item = !place.path.empty() && place.path.back().starts_with('[');
        return {place.value->mark,
                where + ": the value is empty; remove the " + (is_item ? "item" : "key")};
    }
    const auto stands = place.value->is_scalar() && !place.value->text.empty()
                            ? shown(place.value->text)
                            : std::string{name_of(place.value->kind)};
    return {place.value->mark, where + ": " + stands + " does not match the Compose specification"};
}

}  // namespace

std::optional<Problem> hold_against_schema(const Value& root) {
    if (auto found = too_large(root)) return found;
    const auto json = shortened(root);
    valijson::Validator validator{valijson::Validator::kStrongTypes};
    valijson::ValidationResults results;
    const valijson::adapters::NlohmannJsonAdapter target{json};
    if (validator.validate(compiled().schema, target, &results)) return std::nullopt;
    // The innermost error is the most exact one: those around it repeat it in vaguer words.
    const auto exact = std::max_element(
        results.begin(), results.end(),
        [](const auto& a, const auto& b) { return a.context.size() < b.context.size(); });
    if (exact == results.end())
        return Problem{root.mark, "does not match the Compose specification"};
    return problem_of(root, *exact);
}

}  // namespace shoal::compose
