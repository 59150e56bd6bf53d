// `shoal exec [-it] NAME[.N] CMD...`: a command in a container that runs already, as if it ran
// here.
//
// The node that runs the container is asked through the one that answers, so nobody needs to reach
// it.
#include "cli/frame/commands.h"
#include "cli/jobs/exec_call.h"
#include "cli/jobs/exec_talk.h"
#include "cli/jobs/named_jobs.h"
#include "cli/text/text.h"
#include "cli/text/utf8_check.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct ExecWords {
    std::string name{};
    std::vector<std::string> command{};  // for the help alone
    std::vector<std::string> environment{};
    std::string container{};
    std::string user{};
    std::string directory{};
    bool input = false;
    bool terminal = false;
    bool piped = false;
};

Failure misused(const ExecWords& words, std::string happened, std::string hint) {
    return {Exit::Usage, "run a command in '" + words.name + "'", std::move(happened),
            std::move(hint)};
}

Outcome<std::vector<std::string>> variables(const ExecWords& words, const World& world) {
    std::vector<std::string> out;
    for (const auto& word : words.environment) {
        const auto known = world.environment.find(word);
        if (word.find('=', 1) != std::string::npos) {
            out.push_back(word);
        } else if (known != world.environment.end()) {
            out.push_back(word + "=" + known->second);
        } else {
            return failed(misused(words,
                                  "--env: " + word + " is not set in the current environment",
                                  word + "=VALUE"));
        }
    }
    return out;
}

// That of whichever stream is one; -1: none.
int terminal_here() {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (::isatty(stream) == 1) return stream;
    }
    return -1;
}

Outcome<api::ExecCommand> body_of(const Context& context, const ExecWords& words) {
    auto environment = variables(words, context.world);
    if (!environment) return failed(environment.error());
    api::ExecCommand out{.command = context.tail,
                         .container = words.container,
                         .user = words.user,
                         .directory = words.directory,
                         .environment = std::move(*environment),
                         .input = words.input,
                         .terminal = words.terminal};
    winsize size{};
    if (words.terminal && ::ioctl(terminal_here(), TIOCGWINSZ, &size) == 0) {
        out.rows = size.ws_row;
        out.columns = size.ws_col;
    }
    return out;
}

Failure with_container_advice(Context& context, Failure failure, const std::string& name) {
    if (failure.cause != Cause::NoSuchJob) return failure;
    const auto container = arguments_for_container(context, name);
    if (!container.empty()) failure.hint = "shoal exec " + container + " CMD";
    return failure;
}

Outcome<Exit> run_in_container(Context& context, const ExecWords& words) {
    if (context.tail.empty()) {
        return failed(misused(words, "the command is missing",
                              fmt::format("shoal exec -it {} sh", words.name)));
    }
    if (words.terminal && words.input && !context.world.in_is_terminal) {
        return failed(misused(words, "-t: standard input is not a terminal",
                              "-i without -t passes the input through unchanged"));
    }
    const auto wanted = fmt::format("run '{}' in '{}'", context.tail.front(), words.name);
    const auto replica = replica_to_ask(context, words.name, wanted);
    if (!replica) return failed(with_container_advice(context, replica.error(), words.name));
    auto body = body_of(context, words);
    if (!body) return failed(body.error());
    if (auto text = check_utf8(api::write_json(*body), wanted); !text) return failed(text.error());
    // Held before the command can begin: from then on a signal is for it.
    const HeldSignals signals;
    const auto line = call_in(context, *replica, wanted, std::move(*body));
    if (!line) return failed(line.error());
    const RawTerminal raw{words.terminal && words.input ? STDIN_FILENO : -1};
    return talk(line->socket, line->first,
                {.in = words.input ? STDIN_FILENO : -1,
                 .out = STDOUT_FILENO,
                 .err = STDERR_FILENO,
                 .signals = signals.descriptor(),
                 .terminal = words.terminal ? terminal_here() : -1},
                context.flags.timeout);
}

}  // namespace

void add_exec_command(Program& program) {
    auto words = std::make_shared<ExecWords>();
    auto command = program.command(program.root(), "exec", "run a command in a running container",
                                   [words](Context& context) {
                                       // `docker compose exec -T` passes its standard input on.
                                       words->input = words->input || words->piped;
                                       return run_in_container(context, *words);
                                   },
                                   {.tail = true, .objects = Objects::Jobs});
    command
        .add_option("NAME", words->name,
                    "job or replica, such as web, web.2, web.2-canary or logs@b")
        .required();
    // Named for the help alone: these words are cut off before (cli/frame/tail.h).
    command.add_option("CMD", words->command, "command and its arguments");
    command
        .add_option("-c,--container", words->container,
                    "container of the replica, if it has several (default: the main container)")
        .type_name("NAME")
        .one_value();
    command.add_flag("-i,--interactive", words->input, "pass standard input to the command");
    const auto terminal =
        command.add_flag("-t,--tty", words->terminal,
                         "allocate a pseudo-terminal; use -it for an interactive shell");
    command
        .add_flag("-T,--no-tty,--no-TTY", words->piped,
                  "pass standard input without a terminal (same as -i), as in docker compose")
        .not_with(terminal);
    command
        .add_option("-u,--user", words->user,
                    "user to run the command as (default: the container's user)")
        .type_name("USER[:GROUP]")
        .one_value();
    command
        .add_option("-w,--workdir", words->directory,
                    "working directory (default: the container's working directory)")
        .type_name("PATH")
        .one_value();
    command
        .add_option("-e,--env", words->environment,
                    "set an environment variable; K alone copies it from the current environment; "
                    "repeatable")
        .type_name("K=V")
        .one_value();
}

}  // namespace shoal::cli
