#include "cli/frame/command.h"

#include <CLI/CLI.hpp>
#include <utility>

namespace shoal::cli {
namespace {

// CLI11 has no function that renames a positional argument.
struct OptionFields : CLI::Option {
    static constexpr auto kPositionalName = &OptionFields::pname_;
};

// CLI11 2.4 refuses a positional name such as NAME=N, although it only shows it in help and errors.
template <class Value>
CLI::Option& add_to(CLI::App& app, const std::string& names, Value& value,
                    const std::string& help) {
    if (names.starts_with('-')) return *app.add_option(names, value, help);
    auto& option = *app.add_option("positional", value, help);
    option.*OptionFields::kPositionalName = names;
    return option;
}

}  // namespace

Argument& Argument::required() {
    option_->required();
    return *this;
}

Argument& Argument::type_name(const std::string& name) {
    option_->type_name(name);
    return *this;
}

Argument& Argument::shown_default(const std::string& value) {
    option_->description(option_->get_description() + " (default " + value + ")");
    return *this;
}

Argument& Argument::one_of(std::vector<std::string> values) {
    option_->check(CLI::IsMember(std::move(values)));
    return *this;
}

Argument& Argument::not_with(const Argument& other) {
    option_->excludes(other.option_);
    return *this;
}

Argument& Argument::when_given(std::function<void()> then) {
    option_->each([then = std::move(then)](const std::string&) { then(); });
    return *this;
}

Argument& Argument::one_value() {
    option_->allow_extra_args(false);
    return *this;
}

Argument& Argument::keep_all() {
    option_->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    return *this;
}

Argument& Argument::last_counts() {
    option_->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    option_->option_text(option_->get_type_name());  // The help omits the "..." of a list.
    return *this;
}

Argument& Argument::group(const std::string& title) {
    option_->group(title);
    return *this;
}

Argument Command::add_option(const std::string& names, std::string& value,
                             const std::string& help) {
    return Argument{add_to(*app_, names, value, help)};
}

Argument Command::add_option(const std::string& names, std::vector<std::string>& values,
                             const std::string& help) {
    return Argument{add_to(*app_, names, values, help)};
}

Argument Command::add_flag(const std::string& names, bool& given, const std::string& help) {
    return Argument{*app_->add_flag(names, given, help)};
}

void Command::hide() {
    app_->group("");
}

}  // namespace shoal::cli
