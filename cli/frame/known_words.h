// The words a command line may go on with, out of the tree of commands: for completion, and for
// whoever mistyped one.
#pragma once

#include "cli/frame/parser.h"
#include "cli/text/failure.h"

#include <cstddef>
#include <string>
#include <vector>

namespace shoal::cli {

// "shoal job apply"
[[nodiscard]] std::string command_line(const CLI::App& command);

// The flags of a command and of every command above it, as "--name".
[[nodiscard]] std::vector<std::string> flags_of(const CLI::App& command);

// The commands right below, without hidden ones.
[[nodiscard]] std::vector<std::string> commands_below(const CLI::App& command);

[[nodiscard]] bool is_flag(const std::string& word);

// How many words a flag takes, itself included; 0 if neither the command nor one above it has it.
[[nodiscard]] std::size_t length_of_flag(const CLI::App& command, const std::string& word);

// What is wrong with a line that could not be read: `error` in CLI11's words, unless a word of
// `left` is nobody's, which says more. `command` is the last that was understood.
[[nodiscard]] Failure misuse(const CLI::App& command, const std::vector<std::string>& left,
                             const std::string& error);

}  // namespace shoal::cli
