// `shoal forward SERVICE [LOCAL:]PORT...`: opens local ports that lead to the ports of a replica.
#include "cli/client/loopback_listener.h"
#include "cli/frame/commands.h"
#include "cli/jobs/exec_call.h"
#include "cli/jobs/exec_talk.h"
#include "cli/jobs/replicas.h"
#include "cli/jobs/settling.h"
#include "cli/text/text.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <csignal>
#include <memory>
#include <mutex>
#include <poll.h>
#include <sys/socket.h>
#include <vector>

namespace shoal::cli {
namespace {

constexpr int kForwardedConnectionsMax = 128;

struct ForwardArguments {
    std::string name{};
    std::vector<std::string> ports{};
};

struct PortPair {
    std::uint16_t local = 0;  // 0: any free port
    std::uint16_t remote = 0;
};

struct OpenForward {
    LoopbackListener listener;
    std::uint16_t remote = 0;
};

Outcome<PortPair> parse_port_pair(std::string_view text, const std::string& wanted) {
    const auto colon = text.find(':');
    const bool has_local = colon != std::string_view::npos;
    const auto remote = parse_number<std::uint16_t>(has_local ? text.substr(colon + 1) : text);
    auto local = remote;
    if (has_local) local = parse_number<std::uint16_t>(colon == 0 ? "0" : text.substr(0, colon));
    if (local && remote && *remote != 0) return PortPair{*local, *remote};
    return failed(
        {Exit::Usage, wanted,
         fmt::format("'{}': expected PORT or LOCAL:PORT, with TCP ports up to 65535", text),
         "5432, 15432:5432, or :5432 for any free local port"});
}

Outcome<ExecLine> connect_to_port(const Client::Settings& settings, const Replica& replica,
                                  std::uint16_t port) {
    auto request = request_for(
        api::kForwardPort,
        {.wanted = fmt::format("connect to port {} of {}", port, slot_name(replica.job, replica)),
         .name = fmt::format("{}.{}", replica.job, replica.index),
         .query = {std::to_string(port)}});
    request.query.emplace_back("node", replica.node);
    auto line = open_exec_line(settings, request);
    if (line) return line;
    Failure failure = line.error();
    if (failure.happened == exec_connection_broke().happened) {
        failure = {Exit::Unreachable, request.wanted, failure.happened, {}};
    }
    return failed(std::move(failure));
}

// Several threads call this.
void report_lost_connection(const Failure& failure, std::ostream& errors) {
    static std::mutex mutex;
    const std::lock_guard lock{mutex};
    print(failure, errors);
}

// Closing the socket then resets it, so that its client does not take a part for the whole.
void reset_on_close(int socket) {
    const linger at_once{.l_onoff = 1, .l_linger = 0};
    ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
}

void carry_connection(int client, const Outcome<ExecLine>& line, std::ostream& errors) {
    if (!line) {
        report_lost_connection(line.error(), errors);
        return reset_on_close(client);
    }
    const auto end = talk(line->socket, line->first,
                          {.in = client, .out = client, .needs_input = true, .needs_output = true});
    if (end && *end == Exit::Ok) return;
    reset_on_close(client);
    if (end || end.error().exit != Exit::Unreachable)
        return;  // The replica or the client ended it.
    report_lost_connection({Exit::Unreachable, "forward a connection", end.error().happened, {}},
                           errors);
}

// The replica is chosen for each connection, so the command outlasts releases and failures.
void accept_for_replica(Context& context, const std::string& name, const OpenForward& forward) {
    const std::string wanted = "forward a connection to " + name;
    const auto serve = [replica = replica_to_ask(context, name, wanted),
                        settings = context.client.verified_settings(), port = forward.remote,
                        &errors = context.world.err](int client) {
        const auto connect = [&](const Replica& one) {
            return connect_to_port(settings, one, port);
        };
        carry_connection(client, replica.and_then(connect), errors);
    };
    if (forward.listener.accept(kForwardedConnectionsMax, serve)) return;
    report_lost_connection({Exit::Failed,
                            wanted,
                            fmt::format("{} connections are open", kForwardedConnectionsMax),
                            {}},
                           context.world.err);
}

// A trial connection to each port finds a wrong port and missing rights before a client does.
Outcome<std::vector<OpenForward>> open_forwards(Context& context, const ForwardArguments& arguments,
                                                const std::string& wanted) {
    std::vector<OpenForward> out;
    for (const auto& text : arguments.ports) {
        const auto pair = parse_port_pair(text, wanted);
        if (!pair) return failed(pair.error());
        auto listener = LoopbackListener::listen(
            pair->local, fmt::format("LOCAL:{0}, or :{0} for any free local port", pair->remote));
        if (!listener) return failed(listener.error());
        out.push_back({std::move(*listener), pair->remote});
    }
    const auto replica = replica_to_ask(context, arguments.name, wanted);
    if (!replica) return failed(replica.error());
    for (const OpenForward& one : out) {
        const auto line = connect_to_port(context.client.verified_settings(), *replica, one.remote);
        if (!line) return failed(line.error());
    }
    return out;
}

View view_forwards(const std::string& name, const std::vector<OpenForward>& forwards) {
    View out{Json::array(), {}, {}, {}};
    for (const auto& [listener, remote] : forwards) {
        const auto local = fmt::format("127.0.0.1:{}", listener.port());
        out.document.push_back({{"local", local}, {"port", remote}});
        out.names.push_back(local);
        out.text += fmt::format("forwarding {} to port {} of {}\n", local, remote, printable(name));
    }
    return out;
}

Outcome<Exit> run_forward(Context& context, const ForwardArguments& arguments) {
    const std::string wanted = "forward to " + arguments.name;
    if (!context.flags.node.empty()) {
        return failed({Exit::Usage, wanted, "--node has no effect here",
                       "to choose a replica, add its number to the name, as in web.1"});
    }
    (void)std::signal(SIGPIPE, SIG_IGN);
    const auto forwards = open_forwards(context, arguments, wanted);
    if (!forwards) return failed(forwards.error());
    print(view_forwards(arguments.name, *forwards), context.flags.shape, context.world.out);
    context.world.out.flush();
    context.flags.shape.quiet = true;  // The replica is not named again for each connection.
    std::vector<pollfd> watched;
    for (const OpenForward& one : *forwards) {
        watched.push_back({one.listener.descriptor(), POLLIN, 0});
    }
    for (;;) {
        if (::poll(watched.data(), watched.size(), -1) <= 0) continue;
        for (std::size_t i = 0; i < watched.size(); ++i) {
            if (watched[i].revents != 0)
                accept_for_replica(context, arguments.name, (*forwards)[i]);
        }
    }
}

}  // namespace

void add_forward_command(Program& program) {
    auto arguments = std::make_shared<ForwardArguments>();
    auto command = program.command(
        program.root(), "forward", "open local ports that lead to a service, until interrupted",
        [arguments](Context& context) { return run_forward(context, *arguments); },
        {.objects = Objects::Jobs});
    command.add_option("NAME", arguments->name, "a job, or one of its replicas such as web.1")
        .required();
    command
        .add_option("PORTS", arguments->ports,
                    "[LOCAL:]PORT, a TCP port of the container; :PORT takes any free local port")
        .required();
}

}  // namespace shoal::cli
