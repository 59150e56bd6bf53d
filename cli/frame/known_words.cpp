#include "cli/frame/known_words.h"

#include "cli/frame/habits.h"
#include "cli/text/text.h"
#include "node/api/nearest.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

// CLI11 breaks its longer sentences over lines.
std::string one_line(std::string text) {
    std::replace(text.begin(), text.end(), '\n', ' ');
    return trimmed(text);
}

// Commands that delete or end something are never suggested: a tired person types what stands
// there.
constexpr std::array<std::string_view, 8> kNeverGuessed = {"down",    "forget", "leave",  "prune",
                                                           "recover", "reset",  "revoke", "rm"};

// "--replicas=3" -> "--replicas", "-eK=V" -> "-e"
std::string name_in(const std::string& word) {
    return word.starts_with("--") ? word.substr(0, word.find('=')) : word.substr(0, 2);
}

std::string guess(std::string_view word, const std::vector<std::string>& known) {
    const auto meant = api::nearest(word, {known.begin(), known.end()});
    return meant ? fmt::format("; did you mean '{}'?", *meant) : "";
}

// Suggests nothing if a command that is never guessed is nearer than all others.
std::string guess_command(std::string_view word, std::vector<std::string> commands) {
    const auto may_be_guessed = [](std::string_view one) {
        return std::find(kNeverGuessed.begin(), kNeverGuessed.end(), one) == kNeverGuessed.end();
    };
    std::stable_partition(commands.begin(), commands.end(), may_be_guessed);  // These win a tie.
    const auto meant = api::nearest(word, {commands.begin(), commands.end()});
    return meant && may_be_guessed(*meant) ? guess(word, commands) : "";
}

void answer_with(const Habit& habit, Failure& out) {
    if (!habit.fact.empty()) out.happened += fmt::format(": {}", habit.fact);
    out.hint = habit.hint;
}

// Puts the one sentence of CLI11 that people meet and do not understand into plain words.
std::string said_plainly(const std::string& error) {
    const auto end = error.find(": At Most 1 required but received");
    if (end == std::string::npos) return error;
    return error.substr(0, end) + " is given more than once";
}

}  // namespace

std::string command_line(const CLI::App& command) {
    const auto* parent = command.get_parent();
    return parent == nullptr ? command.get_name()
                             : command_line(*parent) + " " + command.get_name();
}

std::vector<std::string> flags_of(const CLI::App& command) {
    std::vector<std::string> out;
    for (const auto* app = &command; app != nullptr; app = app->get_parent()) {
        for (const auto* option : app->get_options()) {
            for (const auto& name : option->get_lnames()) {
                out.push_back("--" + name);
            }
        }
    }
    return out;
}

std::vector<std::string> commands_below(const CLI::App& command) {
    std::vector<std::string> out;
    for (const auto* below : command.get_subcommands([](const CLI::App*) { return true; })) {
        if (!below->get_group().empty()) out.push_back(below->get_name());
    }
    return out;
}

bool is_flag(const std::string& word) {
    return word.size() > 1 && word.front() == '-';
}

std::size_t length_of_flag(const CLI::App& command, const std::string& word) {
    const auto name = name_in(word);
    for (const auto* app = &command; app != nullptr; app = app->get_parent()) {
        const auto* option = app->get_option_no_throw(name);
        if (option == nullptr) continue;
        if (option->get_items_expected_min() > 0) return word.size() == name.size() ? 2 : 1;
        // "-it" is "-i -t".
        const bool more = !word.starts_with("--") && word.size() > name.size();
        return more ? length_of_flag(command, "-" + word.substr(name.size())) : 1;
    }
    return 0;
}

Failure misuse(const CLI::App& command, const std::vector<std::string>& left,
               const std::string& error) {
    const auto line = command_line(command);
    Failure out{Exit::Usage, {}, said_plainly(one_line(error)), line + " --help"};
    if (left.empty()) return out;
    const auto& word = left.front();
    auto commands = commands_below(command);
    if (is_flag(word)) {
        const auto flag = word.substr(0, word.find('='));
        out.happened = fmt::format("{} has no flag '{}'", line, flag);
        if (const auto habit = habit_of_flag(command.get_name(), flag)) {
            answer_with(*habit, out);
        } else {
            out.happened += guess(flag, flags_of(command));
        }
    } else if (!commands.empty()) {
        out.happened = fmt::format("{} has no command '{}'", line, word);
        const bool is_root = command.get_parent() == nullptr;
        auto habit = is_root ? habit_of(word + " " + (left.size() > 1 ? left[1] : ""))
                             : habit_of(command.get_name() + " " + word);
        if (!habit && is_root) habit = habit_of(word);
        if (habit) {
            answer_with(*habit, out);
            return out;
        }
        out.happened += guess_command(word, std::move(commands));
    }
    return out;
}

}  // namespace shoal::cli
