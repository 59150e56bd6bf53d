#include "cli/frame/word_order.h"

#include "cli/frame/known_words.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstddef>

namespace shoal::cli {
namespace {

// The position of the command's name, if there is nothing before it but flags that the command
// knows; else 0.
std::size_t place_of(const CLI::App& command, const std::vector<std::string>& words) {
    std::size_t at = 0;
    while (at < words.size()) {
        if (!is_flag(words[at])) return words[at] == command.get_name() ? at : 0;
        const auto length = length_of_flag(command, words[at]);
        if (length == 0) return 0;
        at += length;
    }
    return 0;
}

}  // namespace

std::vector<std::string> in_parsed_order(const CLI::App& root, std::vector<std::string> words) {
    // Only alone: `run` and `down` have a -v of their own.
    if (words.size() == 1 && words.front() == "-v") return {"--version"};
    if (!words.empty() && words.front() == "help") {
        words.erase(words.begin());
        words.emplace_back("--help");
        return words;
    }
    for (const auto* command : root.get_subcommands([](const CLI::App*) { return true; })) {
        if (command->get_option_no_throw("--project-name") == nullptr) continue;
        const auto at = static_cast<std::ptrdiff_t>(place_of(*command, words));
        std::rotate(words.begin(), words.begin() + at, words.begin() + at + (at > 0 ? 1 : 0));
        if (at > 0) break;
    }
    return words;
}

std::vector<std::string> with_empty_values(std::vector<std::string> words) {
    for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
        if (!words[i].starts_with("--") || words[i].find('=') != words[i].size() - 1) continue;
        words[i].pop_back();
        words.insert(words.begin() + static_cast<std::ptrdiff_t>(++i), std::string{});
    }
    return words;
}

}  // namespace shoal::cli
