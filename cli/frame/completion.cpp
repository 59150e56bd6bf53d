// `shoal completion bash|zsh|fish`, and the hidden `__complete` its scripts call.
//
// One place decides what fits: the tree of commands itself, and for names the live cluster, which
// gets 300 ms and is otherwise passed over.
#include "cli/frame/commands.h"
#include "cli/frame/known_words.h"
#include "cli/frame/saved_contexts.h"
#include "cli/text/text.h"
#include "node/api/endpoints/images.h"
#include "node/api/endpoints/jobs.h"
#include "node/api/endpoints/nodes.h"
#include "node/api/endpoints/values.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <memory>
#include <string_view>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kCompletionPatience{300};

// Quoted: a key may hold any text, and bash puts it on the command line as it is.
constexpr const char* kBash = R"bash(_shoal() {
    local word
    COMPREPLY=()
    while IFS= read -r word; do
        COMPREPLY+=("$(printf %q "$word")")
    done < <(shoal __complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _shoal shoal
)bash";

constexpr const char* kZsh = R"(#compdef shoal
_shoal() {
    local -a found
    found=("${(@f)$(shoal __complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)}")
    if [[ -n $found[1] ]]; then compadd -a found; else _files; fi
}
# Loaded by name from a folder of functions, this is the first call; sourced, it only registers.
if [[ $funcstack[1] == _shoal ]]; then _shoal; else compdef _shoal shoal; fi
)";

constexpr const char* kFish = R"(function __shoal_complete
    set -l words (commandline -opc)
    shoal __complete -- $words[2..-1] (commandline -ct) 2>/dev/null
end
complete -c shoal -a '(__shoal_complete)'
)";

Outcome<Exit> print_script(Context& context, const std::string& shell) {
    const auto* script = shell == "bash"   ? kBash
                         : shell == "zsh"  ? kZsh
                         : shell == "fish" ? kFish
                                           : nullptr;
    if (script == nullptr) {
        return failed({Exit::Usage, "complete for '" + shell + "'", "this shell is not supported",
                       "shoal completion bash, zsh or fish"});
    }
    context.world.out << script;
    return Exit::Ok;
}

// The command the words before the cursor lead to. Flags are stepped over; their values are words
// that name no command, so they do not matter.
CLI::App& command_at(CLI::App& root, const std::vector<std::string>& words) {
    auto* at = &root;
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
        for (auto* below : at->get_subcommands([](CLI::App*) { return true; })) {
            if (below->get_name() != words[i]) continue;
            at = below;
            break;
        }
    }
    return *at;
}

std::vector<std::string> context_names(const World& world) {
    std::vector<std::string> names{std::string{kDefaultContext}};
    const auto saved = load_contexts(world);
    if (!saved) return names;
    for (const auto& named : saved->contexts) {
        names.push_back(named.first);
    }
    return names;
}

std::vector<std::string> names_of(Context& context, Objects objects) {
    const auto ask = [&](const auto& endpoint, auto name) {
        const auto answer = context.client.call(endpoint, {.timeout = kCompletionPatience});
        return answer ? column(*answer, name) : std::vector<std::string>{};
    };
    switch (objects) {
        case Objects::Jobs:
            return ask(api::kListJobs, &api::JobLine::name);
        case Objects::Nodes:
            return ask(api::kListNodes, &api::Node::name);
        case Objects::JobsAndNodes: {
            auto all = ask(api::kListJobs, &api::JobLine::name);
            const auto nodes = ask(api::kListNodes, &api::Node::name);
            all.insert(all.end(), nodes.begin(), nodes.end());
            return all;
        }
        case Objects::Keys:
            return ask(api::kListValues, &api::ValueLine::key);
        case Objects::Images:
            return ask(api::kListImages, &api::Image::name);
        case Objects::Contexts:
            return context_names(context.world);
        case Objects::None:
            break;
    }
    return {};
}

std::vector<std::string> candidates(Program& program, Context& context,
                                    const std::vector<std::string>& words) {
    const auto& command = command_at(program.root(), words);
    const std::string_view last =
        words.empty() ? std::string_view{} : std::string_view{words.back()};
    if (last.starts_with('-')) return flags_of(command);
    auto out = commands_below(command);
    return out.empty() ? names_of(context, program.objects_of(command)) : out;
}

Outcome<Exit> complete(Program& program, Context& context, const std::vector<std::string>& words) {
    const std::string prefix = words.empty() ? "" : words.back();
    for (const auto& word : candidates(program, context, words)) {
        if (word.starts_with(prefix)) context.world.out << printable(word) << '\n';
    }
    return Exit::Ok;
}

}  // namespace

void add_completion_commands(Program& program) {
    auto shell = std::make_shared<std::string>();
    auto command = program.command(
        program.root(), "completion", "print a shell completion script",
        [shell](Context& context) { return print_script(context, *shell); }, {.local = true});
    command.add_option("SHELL", *shell, "shell to generate the script for: bash, zsh or fish")
        .required();

    auto words = std::make_shared<std::vector<std::string>>();
    auto hidden = program.command(
        program.root(), "__complete", "list the completions of a command line",
        [&program, words](Context& context) { return complete(program, context, *words); });
    hidden.hide();
    hidden.add_option("WORD", *words, "words typed so far; the last one may be incomplete");
}

}  // namespace shoal::cli
