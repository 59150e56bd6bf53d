#include "node/host/network/rules/table_patch.h"

#include <map>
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

}  // namespace

std::string table_patch(const std::string& table, std::string_view before, std::string_view after) {
    const auto blocks = table_blocks(before);
    std::map<std::string_view, std::string_view> old{blocks.begin(), blocks.end()};
    std::string flushes;
    std::string changed;
    for (const auto& [heading, block] : table_blocks(after)) {
        const auto known = old.extract(heading);
        if (known && known.mapped() == block) continue;
        if (known) flushes += block_command("flush", table, heading);
        changed += block;
    }
    std::string deletions;  // They come last, when nothing refers to these blocks any more.
    for (const auto& [heading, block] : old) {
        flushes += block_command("flush", table, heading);
        deletions += block_command("delete", table, heading);
    }
    return flushes + "table ip " + table + " {\n" + changed + "}\n" + deletions;
}

}  // namespace shoal::network
