#include "cli/frame/tail.h"

#include "cli/frame/known_words.h"

#include <CLI/CLI.hpp>
#include <cstddef>

namespace shoal::cli {
namespace {

// Releases did not have these flags of `run`, so they passed them on, as in `run ffmpeg -i FILE`.
bool is_passed_on_after_image(const CLI::App& command, const std::string& word) {
    const auto name = word.substr(0, word.find('='));
    return command.get_name() == "run" &&
           (word.starts_with("-i") || name == "--interactive" || name == "--pid" ||
            name == "--priority" || name == "--separate-volumes" || name == "--no-backup");
}

}  // namespace

std::vector<std::string> cut_tail(const CLI::App& command, std::vector<std::string>& words) {
    bool named = false;  // has the command's own name come?
    bool begun = false;  // has its first argument?
    // In `docker compose run`, every word after the service is the container's.
    const bool has_late_flags = command.get_name() != "run-service";
    for (std::size_t i = 0; i < words.size();) {
        const auto& word = words[i];
        const auto length = is_flag(word) ? length_of_flag(command, word) : 0;
        if (length > 0 &&
            (!begun || (has_late_flags && !is_passed_on_after_image(command, word)))) {
            i += length;
        } else if (!named) {
            // A flag nobody knows is CLI11's to complain of.
            if (!is_flag(word) && word != command.get_name()) return {};
            named = !is_flag(word);
            ++i;
        } else if (!begun) {
            begun = !is_flag(word);
            ++i;
        } else {
            const auto from = words.begin() + static_cast<std::ptrdiff_t>(i);
            std::vector<std::string> tail(word == "--" ? from + 1 : from, words.end());
            words.erase(from, words.end());
            return tail;
        }
    }
    return {};
}

}  // namespace shoal::cli
