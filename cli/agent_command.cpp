// `shoal agent`: reads file, environment and flags, in that order of precedence from weak to
// strong, and becomes the daemon. The words are those of node/daemon/option_table.h, all three
// times.
#include "cli/agent_command.h"

#include "cli/nodes/drain.h"
#include "node/containerd/make_containerd_runtime.h"
#include "node/daemon/daemon.h"
#include "node/daemon/option_table.h"

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

constexpr const char* kConfigFile = "/etc/shoal/agent.yaml";

struct Arguments {
    std::string config{};
    bool print_config = false;
    bool end_containers = false;
    bool drain = false;
    std::map<std::string, std::vector<std::string>> values{};  // by word
    std::map<std::string, bool> switches{};
    std::set<std::string> given_switches{};
};

Failure wrong(Exit exit, const Error& error) {
    return {exit, "start the agent", error.detail, "shoal agent --help"};
}

Outcome<host::AgentOptions> options_from(const Arguments& arguments, const World& world) {
    host::AgentOptions options;
    const bool named = !arguments.config.empty();
    const std::string file = named ? arguments.config : kConfigFile;
    // Only the usual file may be missing.
    std::error_code unreadable;
    if (named || std::filesystem::exists(file, unreadable)) {
        if (const auto done = host::apply_file(options, file); !done) {
            return failed(wrong(Exit::Failed, done.error()));
        }
    }
    if (const auto done = host::apply_environment(options, world.environment); !done) {
        return failed(wrong(Exit::Usage, done.error()));
    }
    for (const auto& [word, values] : arguments.values) {
        for (const auto& value : values) {
            if (const auto done = host::apply_word(options, word, value); !done) {
                return failed(wrong(Exit::Usage, {done.error().code, "--" + done.error().detail}));
            }
        }
    }
    for (const auto& word : arguments.given_switches) {
        const char* value = arguments.switches.at(word) ? "true" : "false";
        if (const auto done = host::apply_word(options, word, value); !done) {
            return failed(wrong(Exit::Usage, {done.error().code, "--" + done.error().detail}));
        }
    }
    return options;
}

// An invalid configuration file must not prevent a shutdown: the agent and its containers run with
// what the file contained before.
Outcome<host::AgentOptions> options_for_shutdown(Context& context, Arguments arguments,
                                                 const std::string& looking_for) {
    auto options = options_from(arguments, context.world);
    if (!options && options.error().exit == Exit::Failed) {
        warn(context, options.error().happened + "; looking for " + looking_for +
                          " with the default settings");
        arguments.config = "/dev/null";
        options = options_from(arguments, context.world);
    }
    return options;
}

Outcome<Exit> drain_this_node(Context& context, const Arguments& arguments) {
    const auto options = options_for_shutdown(context, arguments, "the agent");
    if (!options) return failed(options.error());
    std::optional<std::chrono::milliseconds> limit;
    if (!arguments.values.at("drain-on-shutdown").empty()) {
        limit = std::chrono::milliseconds{options->drain_on_shutdown_ms};
    }
    return drain_before_shutdown(context, options->socket, limit);
}

Outcome<Exit> end_containers(Context& context, const Arguments& arguments) {
    const auto options = options_for_shutdown(context, arguments, "containers");
    if (!options) return failed(options.error());
    const auto run_folder = std::filesystem::path{options->socket}.parent_path().string();
    const auto ended = host::ctrd::end_containers(
        {.socket = options->containerd_socket,
         .name_space = options->containerd_namespace,
         .runc_root = run_folder + "/runc",
         .checks_root = run_folder + "/checks",
         .agent_socket = options->socket},
        [&](const std::string& line) { context.world.err << line << std::endl; });
    if (ended) return Exit::Ok;
    const bool runs = ended.error().code == Errc::Conflict;
    return failed(
        {Exit::Failed, "stop the containers of this node", ended.error().detail,
         runs ? "systemctl stop shoal-containers (stops the agent and its containers)" : ""});
}

Outcome<Exit> run(Context& context, const Arguments& arguments) {
    if (arguments.drain) return drain_this_node(context, arguments);
    if (arguments.end_containers) return end_containers(context, arguments);
    const auto options = options_from(arguments, context.world);
    if (!options) return failed(options.error());
    if (arguments.print_config) {
        context.world.out << host::print_config(*options);
        return Exit::Ok;
    }
    return host::run_agent(*options, host::ctrd::make_containerd_runtime) == 0 ? Exit::Ok
                                                                               : Exit::Failed;
}

}  // namespace

void add_agent_command(Program& program) {
    auto arguments = std::make_shared<Arguments>();
    auto command = program.command(
        program.root(), "agent", "run the node agent (the daemon)",
        [arguments](Context& context) { return run(context, *arguments); }, {.local = true});
    for (const auto& word : host::option_words()) {
        const auto flag = "--" + word.name;
        if (word.placeholder.empty()) {
            command.add_flag(flag, arguments->switches[word.name], word.help)
                .when_given([raw = arguments.get(), name = word.name] {
                    raw->given_switches.insert(name);
                });
            continue;
        }
        // Given twice, a word that is not repeatable has the value of the last.
        command.add_option(flag, arguments->values[word.name], word.help)
            .type_name(word.placeholder)
            .keep_all()
            .one_value();  // one value a flag, and "[::1]" is not a list
    }
    command
        .add_option("--config", arguments->config,
                    "configuration file; its keys are the names of these flags")
        .type_name("FILE")
        .shown_default(kConfigFile);
    command.add_flag("--print-config", arguments->print_config,
                     "print the effective configuration (file, environment and flags) and exit");
    const auto ending = command.add_flag(
        "--end-containers", arguments->end_containers,
        "stop all containers on this node, as before a shutdown, and exit; the next "
        "agent restarts them");
    command
        .add_flag("--drain", arguments->drain,
                  "make the running agent move its replicas to other nodes, as before a "
                  "shutdown, and exit")
        .not_with(ending);
}

}  // namespace shoal::cli
