#include "cli/text/place_in_file.h"

#include "node/api/json_depth.h"
#include "node/base/ascii.h"
#include "node/compose/yaml/yaml.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>

namespace shoal::cli {
namespace {

using compose::Value;

// "mounts[1].target" -> "mounts", and leaves "[1].target".
std::string_view take_part(std::string_view& path) {
    const auto end = path.find_first_of(".[", path.starts_with('[') ? 1 : 0);
    const auto out = path.substr(0, end);
    path = end == std::string_view::npos ? std::string_view{} : path.substr(end);
    if (path.starts_with('.')) path.remove_prefix(1);
    return out;
}

// "[1]"
const Value* item_at(const Value& list, std::string_view part) {
    std::size_t index = 0;
    for (const char c : part.substr(1, part.size() - 2)) {
        if (c < '0' || c > '9' || index > list.items.size()) return nullptr;
        index = index * 10 + static_cast<std::size_t>(c - '0');
    }
    return index < list.items.size() ? &list.items[index] : nullptr;
}

// The parser writes "PLACE - REASON; last read: 'TEXT'", and that text can be a password.
std::string syntax_reason(std::string_view message) {
    const auto dash = message.find(" - ");
    if (dash != std::string_view::npos) message.remove_prefix(dash + 3);
    return std::string{message.substr(0, message.find("; last read"))};
}

}  // namespace

std::string json_syntax_error(const std::string& file, const std::string& json) {
    try {
        [[maybe_unused]] const auto parsed = nlohmann::json::parse(json);
    } catch (const nlohmann::json::parse_error& error) {
        // The library's versions describe an empty input differently.
        if (json.empty())
            return compose::place(file, {1, 1}) + ": invalid JSON: unexpected end of input";
        const auto end = std::min(json.size(), error.byte == 0 ? 0 : error.byte - 1);
        const auto before = std::string_view{json}.substr(0, end);
        const auto line = std::count(before.begin(), before.end(), '\n') + 1;
        const auto column = before.size() - (before.rfind('\n') + 1) + 1;
        const bool has_trailing_comma =
            (json[end] == '}' || json[end] == ']') && trim(before, " \t\r\n").ends_with(',');
        return compose::place(file, {static_cast<int>(line), static_cast<int>(column)}) +
               ": invalid JSON: " +
               (has_trailing_comma ? "remove the comma before this bracket"
                                   : syntax_reason(error.what()));
    } catch (const nlohmann::json::out_of_range&) {
        return file + ": invalid JSON: a number is too large";
    }
    if (api::is_deeper_than(json, api::kBodyLevelsMax))
        return file + ": the JSON has more than 32 levels of lists and objects";
    return file + ": invalid JSON";
}

std::string with_place(const std::string& file, const std::string& json,
                       const std::string& complaint) {
    std::string_view path{complaint.data(), std::min(complaint.find(": "), complaint.size())};
    const auto root = compose::parse_yaml(json);  // JSON is YAML
    if (!root || path.find(' ') != std::string_view::npos) return complaint;
    const Value* value = &*root;
    compose::Mark mark{};
    while (!path.empty() && value != nullptr) {
        const auto part = take_part(path);
        if (part.starts_with('[')) {
            value = item_at(*value, part);
            if (value != nullptr) mark = value->mark;
            continue;
        }
        const auto member =
            std::find_if(value->members.begin(), value->members.end(),
                         [&](const compose::Member& one) { return one.key == part; });
        if (member == value->members.end()) break;
        mark = member->mark;
        value = &member->value;
    }
    return mark.line == 0 ? complaint : compose::place(file, mark) + ": " + complaint;
}

}  // namespace shoal::cli
