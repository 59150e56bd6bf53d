// Commands of docker, compose and kubectl that shoal has not, and what does the same here. A guess
// from the spelling would lead from `save` to `leave`.
#pragma once

#include <optional>
#include <string_view>

namespace shoal::cli {

struct Habit {
    std::string_view word{};
    std::string_view fact{};  // read after "shoal has no command 'pull': "; may be empty
    std::string_view hint{};  // what to type instead
};

// `word` is one word, or two as "node list". Nothing for what nobody is used to.
[[nodiscard]] std::optional<Habit> habit_of(std::string_view word);

// The same for a flag that a command of theirs takes, and ours of that name does not.
[[nodiscard]] std::optional<Habit> habit_of_flag(std::string_view command, std::string_view flag);

}  // namespace shoal::cli
