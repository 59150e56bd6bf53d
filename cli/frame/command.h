// What a command takes, as whoever adds one says it.
//
// CLI11 reads the words, behind these two classes: each source that includes its header is compiled
// four seconds longer.
#pragma once

#include "cli/frame/parser.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::cli {

// A flag, or an argument without one.
class Argument {
public:
    explicit Argument(CLI::Option& option) : option_(&option) {}

    Argument& required();
    Argument& type_name(const std::string& name);
    Argument& shown_default(const std::string& value);
    Argument& one_of(std::vector<std::string> values);
    Argument& not_with(const Argument& other);
    Argument& when_given(std::function<void()> then);
    Argument& one_value();    // each time it is given: the next word is not its second
    Argument& keep_all();     // given twice, the values of both
    Argument& last_counts();  // given twice, the last value
    Argument& group(const std::string& title);  // of the help

private:
    CLI::Option* option_;
};

class Command {
public:
    explicit Command(CLI::App& app) : app_(&app) {}

    // `names`: "-d,--detach", or "NAME" for an argument. What was typed lies in `value` when the
    // command runs.
    Argument add_option(const std::string& names, std::string& value, const std::string& help);
    Argument add_option(const std::string& names, std::vector<std::string>& values,
                        const std::string& help);
    Argument add_flag(const std::string& names, bool& given, const std::string& help);

    // The parent for commands below this one.
    [[nodiscard]] CLI::App& app() const { return *app_; }

    void hide();  // from help and completion

private:
    CLI::App* app_;
};

}  // namespace shoal::cli
