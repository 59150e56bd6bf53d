#include "node/api/yaml_cause.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <sstream>
#include <string_view>
#include <vector>

namespace shoal::api {
namespace {

constexpr auto kOddSpaces = std::to_array<OddSpace>({{"\u00a0", "no-break space (U+00A0)"},
                                                     {"\u2002", "en space (U+2002)"},
                                                     {"\u2003", "em space (U+2003)"},
                                                     {"\u2009", "thin space (U+2009)"},
                                                     {"\u200b", "zero-width space (U+200B)"},
                                                     {"\u202f", "narrow no-break space (U+202F)"},
                                                     {"\u3000", "ideographic space (U+3000)"}});

// Up to the line of the mark; none is there for a mark without a place.
std::vector<std::string> lines_until(const std::string& text, int line) {
    std::istringstream in{text};
    std::vector<std::string> out;
    std::string read;
    while (static_cast<int>(out.size()) < line && std::getline(in, read)) {
        out.push_back(read);
    }
    return out;
}

std::size_t indentation(std::string_view line) {
    return std::min(line.find_first_not_of(' '), line.size());
}

// Where the value begins in "key: value", or nowhere.
std::size_t place_of_value(std::string_view line) {
    const auto colon = line.find(": ");
    return colon == std::string_view::npos ? colon : line.find_first_not_of(' ', colon + 1);
}

// The parser met a second ':' where a value stands.
std::string cause_of_colon(const std::vector<std::string>& lines, std::size_t column) {
    const std::string_view line = lines.back();
    const auto value = place_of_value(line);
    if (value != std::string_view::npos && value < column) {
        return "a value with ': ' in it needs quotes";
    }
    for (auto above = lines.rbegin() + 1; above != lines.rend(); ++above) {
        if (indentation(*above) == above->size()) continue;
        const bool deeper = indentation(line) > indentation(*above);
        if (!deeper || place_of_value(*above) == std::string_view::npos) break;
        return "indented further than the line above, which has a value already";
    }
    return {};
}

// An odd space after the colon of a key or the dash of an item, in the line where the parser gave
// up or in the one before it.
std::string cause_of_odd_space(const std::vector<std::string>& lines) {
    std::size_t seen = 0;
    for (auto number = lines.size(); number > 0 && seen < 2; --number) {
        const std::string_view line = lines[number - 1];
        const auto start = indentation(line);
        if (start == line.size() || line[start] == '#') continue;
        ++seen;
        const auto sign = line[start] == '-' ? start : line.find(':');
        const auto* space = sign < line.size() ? odd_space_at(line.substr(sign + 1)) : nullptr;
        if (space == nullptr) continue;
        return "the character after '" + std::string{line[sign]} + "' in line " +
               std::to_string(number) + " is the " + std::string{space->name} +
               "; replace it with a plain space";
    }
    return {};
}

std::string known_cause(const std::vector<std::string>& lines, std::size_t column,
                        std::string_view said) {
    const std::string_view line = lines.back();
    const auto start = std::min(line.find_first_not_of(" \t"), line.size());
    if (line.substr(0, start).find('\t') != std::string_view::npos) {
        return "the indentation contains a tab; indent YAML with spaces";
    }
    if (line.substr(start).starts_with("```")) {
        return "'```' is Markdown; remove the code fences from the file";
    }
    if (auto cause = cause_of_odd_space(lines); !cause.empty()) return cause;
    if (said.find("map value") != std::string_view::npos) return cause_of_colon(lines, column);
    if (column < line.size() && std::string_view{"@`%"}.find(line[column]) != line.npos) {
        return std::string{"a value that begins with '"} + line[column] + "' needs quotes";
    }
    if (said == "end of map not found" || said == "end of sequence not found") {
        return "invalid YAML; check the indentation";
    }
    if (said == "end of sequence flow not found") return "invalid YAML; a ']' or ',' is missing";
    if (said == "end of map flow not found") return "invalid YAML; a '}' or ',' is missing";
    return {};
}

}  // namespace

const OddSpace* odd_space_at(std::string_view text) {
    for (const auto& space : kOddSpaces) {
        if (text.starts_with(space.bytes)) return &space;
    }
    return nullptr;
}

std::string yaml_cause(const std::string& text, int line, int column, const std::string& said) {
    const auto lines = lines_until(text, line);
    if (lines.empty()) return said;
    const auto offset = static_cast<std::size_t>(std::max(column, 1)) - 1;
    const auto cause = known_cause(lines, offset, said);
    return cause.empty() ? said : cause;
}

}  // namespace shoal::api
