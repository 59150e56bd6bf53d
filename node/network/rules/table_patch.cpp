#include "node/network/rules/table_patch.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace shoal::network {
namespace {

// The heading, such as "chain begun", and the whole text of each block.
std::vector<std::pair<std::string_view, std::string_view>> table_blocks(std::string_view text) {
    constexpr std::string_view kBlockBegin = " {\n";
    constexpr std::string_view kBlockEnd = "\n  }\n";
    constexpr std::size_t kIndent = 2;
    std::vector<std::pair<std::string_view, std::string_view>> out;
    text.remove_prefix(text.find(kBlockBegin) + kBlockBegin.size());
    for (auto end = text.find(kBlockEnd); end != std::string_view::npos;
         end = text.find(kBlockEnd)) {
        const auto block = text.substr(0, end + kBlockEnd.size());
        out.emplace_back(block.substr(kIndent, block.find(kBlockBegin) - kIndent), block);
        text.remove_prefix(block.size());
    }
    return out;
}

std::string block_command(std::string verb, const std::string& table, std::string_view heading) {
    const auto space = heading.find(' ');
    verb.append(" ").append(heading.substr(0, space)).append(" ip ").append(table);
    return verb.append(heading.substr(space)).append("\n");
}

std::vector<std::string_view> sorted_elements(std::string_view set) {
    constexpr std::string_view kBegin = "elements = {";
    const auto begin = set.find(kBegin);
    if (begin == std::string_view::npos) return {};
    set.remove_prefix(begin + kBegin.size());
    auto out = split(set.substr(0, set.find(" }")), ',');
    std::ranges::sort(out);
    return out;
}

// Applies the command to those of `elements` that are not among `except`.
std::string element_command(const std::string& command, std::span<const std::string_view> elements,
                            std::span<const std::string_view> except) {
    std::vector<std::string_view> chosen;
    std::ranges::set_difference(elements, except, std::back_inserter(chosen));
    if (chosen.empty()) return {};
    return command + " {" + join({chosen.begin(), chosen.end()}, ",") + " }\n";
}

// `name` includes the family and the table.
std::string set_patch(const std::string& name, std::string_view before, std::string_view after) {
    const auto old = sorted_elements(before);
    const auto wanted = sorted_elements(after);
    return element_command("delete element " + name, old, wanted) +
           element_command("add element " + name, wanted, old);
}

// A set of intervals is replaced instead, because its old and new elements may overlap.
bool is_plain_set(std::string_view heading, std::string_view block) {
    return heading.starts_with("set ") && block.find("flags interval") == std::string_view::npos;
}

}  // namespace

std::string table_patch(const std::string& table, std::string_view before, std::string_view after) {
    const auto blocks = table_blocks(before);
    std::map<std::string_view, std::string_view> old{blocks.begin(), blocks.end()};
    std::string flushes;
    std::string changed;
    std::string elements;
    for (const auto& [heading, block] : table_blocks(after)) {
        const auto known = old.extract(heading);
        if (known && known.mapped() == block) continue;
        if (known && is_plain_set(heading, block)) {
            const auto name = ("ip " + table).append(heading.substr(heading.find(' ')));
            elements += set_patch(name, known.mapped(), block);
            continue;
        }
        if (known) flushes += block_command("flush", table, heading);
        changed += block;
    }
    std::string deletions;  // They come last, when nothing refers to these blocks any more.
    for (const auto& [heading, block] : old) {
        flushes += block_command("flush", table, heading);
        deletions += block_command("delete", table, heading);
    }
    return flushes + "table ip " + table + " {\n" + changed + "}\n" + elements + deletions;
}

}  // namespace shoal::network
