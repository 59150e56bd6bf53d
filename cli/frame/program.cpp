#include "cli/frame/program.h"

#include "cli/frame/commands.h"
#include "cli/frame/known_words.h"
#include "cli/frame/saved_contexts.h"
#include "cli/frame/tail.h"
#include "cli/frame/target.h"
#include "cli/frame/word_order.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/base/version.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <set>
#include <sstream>
#include <utility>

namespace shoal::cli {
namespace {

constexpr const char* kFooter =
    "Commands connect to the first of: --context, SHOAL_ADDR, SHOAL_CONTEXT, the context selected\n"
    "with 'shoal context use', and the local agent. SHOAL_ADDR lists addresses to try in order:\n"
    "unix:///PATH, ssh://USER@HOST, http://HOST:PORT or https://HOST. SHOAL_API_TOKEN or\n"
    "SHOAL_API_TOKEN_FILE gives its token, and SHOAL_CA_FILE its certificate authorities.\n"
    "Exit status: 0 ok, 1 error, 2 usage, 3 not placed, 4 unhealthy, 5 timed out, 6 conflict,\n"
    "7 no node reachable, 130 interrupted while waiting.";

Failure usage(std::string happened, std::string hint) {
    return {Exit::Usage, {}, std::move(happened), std::move(hint)};
}

const CLI::App& deepest(const CLI::App& app) {
    const auto parsed = app.get_subcommands();
    return parsed.empty() ? app : deepest(*parsed.front());
}

bool has_command(const CLI::App& root, const std::string& name) {
    const auto named = [&name](const CLI::App* command) { return command->check_name(name); };
    return !root.get_subcommands(named).empty();
}

void warn_of_unencrypted_token(Context& context) {
    const auto& settings = context.client.settings();
    for (const auto& address : settings.addresses) {
        if (settings.bearer.empty() || !is_unencrypted(address)) continue;
        warn(context, "the token is sent unencrypted to " + to_string(address) +
                          "; use ssh://USER@HOST unless you trust the network");
    }
}

// CLI11 lists excluded flags in the order of their addresses, which differs between runs.
class HelpFormatter final : public CLI::Formatter {
public:
    [[nodiscard]] std::string make_option_opts(const CLI::Option* option) const override {
        auto text = CLI::Formatter::make_option_opts(option);
        const std::string label = "Excludes:";
        const auto start = text.rfind(label);
        if (start == std::string::npos) return text;
        text.erase(start + label.size());
        std::set<std::string> names;
        for (const CLI::Option* excluded : option->get_excludes()) {
            names.insert(excluded->get_name());
        }
        for (const auto& name : names) {
            text.append(" ").append(name);
        }
        return text;
    }
};

}  // namespace

Program::Program(World& world)
    : world_(world),
      app_(std::make_unique<CLI::App>("A container scheduler with no master.", "shoal")) {
    app_->formatter(std::make_shared<HelpFormatter>());
    app_->require_subcommand(1);
    app_->fallthrough();  // global flags may stand after the command
    app_->footer(kFooter);
    app_->set_help_flag("-h,--help", "show help for a command");
    app_->set_version_flag("--version", "shoal " + build_version(),
                           "print the version of this program");
    app_->add_option("-o,--output", words_.format, "output format: table, wide, json, yaml or name")
        ->type_name("FORMAT");
    app_->add_flag("-q,--quiet", words_.flags.shape.quiet, "print only names or the bare result");
    app_->add_flag("-w,--watch", words_.flags.watch,
                   "refresh the output on changes, and at least every 2s, until interrupted");
    app_->add_flag("-y,--yes", words_.flags.yes, "do not prompt for confirmation");
    app_->add_option("--timeout", words_.timeout, "maximum time to wait, such as 500ms, 3s or 2m")
        ->type_name("DURATION");
    app_->add_option("--node", words_.flags.node,
                     "forward the request to this node through the connected agent")
        ->type_name("NAME");
    app_->add_option("--context", words_.context, "connect to the cluster of this saved context")
        ->type_name("NAME");
    app_->add_option("--acks", words_.acks,
                     "number of nodes that must store a write before it succeeds")
        ->type_name("N");
}

Program::~Program() = default;

CLI::App& Program::group(const std::string& name, const std::string& help) {
    if (has_command(*app_, name)) return *app_->get_subcommand(name);
    auto* app = app_->add_subcommand(name, help);
    app->require_subcommand(1);
    return *app;
}

Command Program::command(CLI::App& parent, const std::string& name, const std::string& help,
                         Action action, Traits traits) {
    auto* app = parent.add_subcommand(name, help);
    // Inherited from a group otherwise, which needs a word after it.
    app->require_subcommand(0);
    app->footer("For global flags, see 'shoal --help'.");
    // In the tail of a command, --json is the container's.
    if (!traits.tail) {
        const auto as_json = [this] {
            if (app_->count("--output") > 0) throw CLI::ExcludesError("--json", "--output");
            words_.format = "json";
        };
        app->add_flag_callback("--json", as_json, "shorthand for -o json");
    }
    commands_[app] = {std::move(action), traits};
    return Command{*app};
}

Objects Program::objects_of(const CLI::App& command) const {
    const auto found = commands_.find(&command);
    return found == commands_.end() ? Objects::None : found->second.traits.objects;
}

const Program::Entry* Program::chosen() const {
    const auto found = commands_.find(&deepest(*app_));
    return found == commands_.end() ? nullptr : &found->second;
}

Outcome<Flags> Program::flags_for(const Entry& command) const {
    Flags flags = words_.flags;
    // An unset variable of a script must not widen a deletion to all nodes.
    if (flags.node.empty() && app_->count("--node") > 0 && app_->got_subcommand("volume") &&
        app_->get_subcommand("volume")->got_subcommand("rm")) {
        return failed(usage("--node: the name is empty", "shoal node ls"));
    }
    if (!words_.format.empty()) {
        const auto format = parse_format(words_.format);
        if (!format) {
            return failed(usage("-o " + words_.format + ": no such format",
                                "table, wide, json, yaml or name"));
        }
        flags.shape.format = *format;
    }
    if (!words_.timeout.empty()) {
        const auto timeout = parse_duration(words_.timeout);
        if (!timeout) return failed(usage("--timeout: " + timeout.error().detail, {}));
        flags.timeout = *timeout;
    }
    if (!words_.acks.empty()) {
        flags.acks = parse_number(words_.acks);
        if (!flags.acks) {
            return failed(usage("--acks " + words_.acks + ": not a number of copies", "--acks 3"));
        }
    }
    if (app_->count("--context") > 0 && words_.context.empty()) {
        return failed(usage("--context needs the name of a context", "shoal context ls"));
    }
    if (!words_.context.empty() && command.traits.local && !command.traits.needs_node) {
        return failed(usage("--context does not apply to this command", {}));
    }
    if (flags.watch && !command.traits.watch) {
        return failed(usage("-w is for status, ls, ps, stats, inspect, explain and events", {}));
    }
    if (flags.acks && !command.traits.acks) {
        return failed(usage("--acks is for commands that write jobs or values", {}));
    }
    return flags;
}

Outcome<Exit> Program::carry_out(const Entry& command) {
    const auto flags = flags_for(command);
    if (!flags) return failed(flags.error());
    Client::Settings settings;
    settings.node = flags->node;
    if (flags->timeout) settings.timeout = *flags->timeout;
    settings.notice = [this](const std::string& line) { world_.err << printable(line) << '\n'; };
    const auto& traits = command.traits;
    const bool asks_cluster = traits.needs_node && traits.needs_node();
    if (!traits.local || asks_cluster) {
        const auto selected =
            select_target(world_, {words_.context, traits.this_machine && !asks_cluster}, settings);
        if (!selected) return failed(selected.error());
        const bool is_named = !words_.context.empty() || !world_.variable("SHOAL_CONTEXT").empty();
        if (traits.this_node && !settings.context.empty() && !is_named) {
            return failed({Exit::Usage,
                           {},
                           "this command changes one machine, and the current context '" +
                               settings.context + "' may lead to another than you mean",
                           "--context " + settings.context + " for its node, or --context " +
                               std::string{kDefaultContext} + " for this machine"});
        }
        if (!traits.this_machine && !traits.this_node) defer_stalled_addresses(settings);
    }
    Context context{world_, *flags, Client{std::move(settings)}, tail_};
    warn_of_unencrypted_token(context);
    return command.action(context);
}

std::vector<std::string> Program::without_tail(std::vector<std::string> arguments) {
    for (const auto& [app, command] : commands_) {
        if (command.traits.tail && tail_.empty()) tail_ = cut_tail(*app, arguments);
    }
    return arguments;
}

int Program::run(std::vector<std::string> arguments) {
    arguments = with_empty_values(without_tail(in_parsed_order(*app_, std::move(arguments))));
    // "container ls" is not 'ls' with a word too many.
    if (!arguments.empty() && !is_flag(arguments.front()) &&
        !has_command(*app_, arguments.front())) {
        print(misuse(*app_, arguments, {}), world_.err);
        return static_cast<int>(Exit::Usage);
    }
    std::reverse(arguments.begin(), arguments.end());  // CLI11 takes them from the back
    try {
        app_->parse(std::move(arguments));
    } catch (const CLI::Success& help) {
        const bool of_all = dynamic_cast<const CLI::CallForHelp*>(&help) != nullptr &&
                            app_->get_subcommands().empty();
        if (of_all) {
            world_.out << kOverview;
        } else {
            app_->exit(help, world_.out, world_.err);
        }
        return static_cast<int>(Exit::Ok);
    } catch (const CLI::Error& error) {
        const auto& asked = deepest(*app_);
        const bool alone = dynamic_cast<const CLI::RequiredError*>(&error) != nullptr &&
                           app_->remaining(true).empty();
        if (alone && asked.get_require_subcommand_min() > 0) {
            // A group alone: its commands are what is wanted.
            world_.err << (&asked == app_.get() ? std::string{kOverview} : asked.help());
        } else {
            print(misuse(asked, app_->remaining(true), error.what()), world_.err);
        }
        return static_cast<int>(Exit::Usage);
    }
    const auto* command = chosen();
    if (command == nullptr) return static_cast<int>(Exit::Usage);  // require_subcommand forbids it
    auto done = carry_out(*command);
    if (!world_.out.flush() && done && *done == Exit::Ok) {
        done = failed({Exit::Failed,
                       "write to standard output",
                       "the disk is full, or the reader has closed the pipe",
                       {}});
    }
    if (done) return static_cast<int>(*done);
    print(done.error(), world_.err);
    return static_cast<int>(done.error().exit);
}

}  // namespace shoal::cli
