// `shoal ui`: prints a one-time link to the web page, and passes the browser's requests on.
#include "node/api/endpoints/ui.h"

#include "cli/frame/commands.h"
#include "cli/nodes/browser_relay.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/base/ascii.h"

#include <array>
#include <memory>
#include <poll.h>
#include <unistd.h>

namespace shoal::cli {
namespace {

struct UiArguments {
    std::string role{};
    std::string lifetime = "8h";
    std::string port = "0";
    bool link = false;
};

constexpr const char* kOpenPage = "open the web page";

Outcome<Received<api::SessionCode>> create_ui_session(Context& context,
                                                      const UiArguments& arguments) {
    const auto lifetime = parse_duration(arguments.lifetime);
    if (!lifetime) return failed({Exit::Usage, kOpenPage, "--for: " + lifetime.error().detail, {}});
    if (lifetime->count() == 0 || *lifetime > std::chrono::days{49})
        return failed({Exit::Usage, kOpenPage, "--for: expected more than 0, and at most 49d", {}});
    const api::NewSession body{.role = arguments.role, .lifetime_ms = lifetime->count()};
    return context.client.call(api::kCreateSession, {.wanted = kOpenPage, .body = body});
}

void print_ui_link(Context& context, Received<api::SessionCode> session,
                   const std::string& origin) {
    auto link = origin + "/ui/#login=" + url_escaped(session.code);
    const auto& name = context.client.settings().context;
    if (!name.empty()) link += "&cluster=" + url_escaped(name);
    session.json["url"] = link;
    print(View{session.json, {link}, link + "\n", {}}, context.flags.shape, context.world.out);
    context.world.out.flush();
}

Outcome<Exit> print_direct_link(Context& context, const UiArguments& arguments) {
    const auto session = create_ui_session(context, arguments);
    if (!session) return failed(session.error());
    const Address& address = context.client.settings().addresses.front();
    const auto origin =
        std::holds_alternative<HttpAddress>(address) ? to_string(address) : session->url;
    if (origin.empty()) {
        return failed({Exit::Failed, kOpenPage, "no node serves the API to browsers",
                       "leave out --link, or run: shoal gateway set ui=HOST"});
    }
    print_ui_link(context, *session, printable(origin));
    return Exit::Ok;
}

// Waits until a browser connects or Enter is pressed. Returns true for Enter.
bool relay_until_enter(Context& context, const LoopbackListener& relay, int& input) {
    std::array<pollfd, 2> both{{{relay.descriptor(), POLLIN, 0}, {input, POLLIN, 0}}};
    ::poll(both.data(), both.size(), -1);
    if (both[0].revents != 0) accept_browser(relay, context.client.verified_settings());
    if (both[1].revents == 0) return false;
    std::array<char, 256> line{};
    if (::read(input, line.data(), line.size()) <= 0) input = -1;
    return input >= 0;
}

Outcome<Exit> run_ui(Context& context, const UiArguments& arguments) {
    if (!context.flags.node.empty())
        return failed({Exit::Usage, kOpenPage, "--node has no effect here; set SHOAL_ADDR", {}});
    if (arguments.link) return print_direct_link(context, arguments);
    const auto port = parse_number<std::uint16_t>(arguments.port);
    if (!port) return failed({Exit::Usage, kOpenPage, "--port: expected a number up to 65535", {}});
    const auto relay = LoopbackListener::listen(*port, "choose another one with --port");
    if (!relay) return failed(relay.error());
    const auto origin = "http://127.0.0.1:" + std::to_string(relay->port());
    auto session = create_ui_session(context, arguments);
    if (!session) return failed(session.error());
    print_ui_link(context, *session, origin);
    int input = context.world.in_is_terminal ? STDIN_FILENO : -1;
    if (input >= 0) {
        context.world.err << "The link works once, within a minute. Press Enter for another one, "
                             "or Ctrl-C to stop.\n";
    }
    for (;;) {
        if (!relay_until_enter(context, *relay, input)) continue;
        session = create_ui_session(context, arguments);
        if (session) print_ui_link(context, *session, origin);
        if (!session) print(session.error(), context.world.err);
    }
}

}  // namespace

void add_ui_command(Program& program) {
    auto arguments = std::make_shared<UiArguments>();
    auto command =
        program.command(program.root(), "ui",
                        "print a one-time link to the web page, and serve it until interrupted",
                        [arguments](Context& context) { return run_ui(context, *arguments); });
    command.add_option("--role", arguments->role, "role of the session (default: your own)")
        .type_name("ROLE")
        .one_of({"read", "deploy", "admin"});
    command.add_option("--for", arguments->lifetime, "lifetime of the session (default 8h)")
        .type_name("TIME");
    const auto port = command
                          .add_option("--port", arguments->port,
                                      "loopback port to listen on (default: any free one)")
                          .type_name("N");
    command
        .add_flag("--link", arguments->link,
                  "print a link to the gateway or to the agent's --http address, and exit")
        .not_with(port);
}

}  // namespace shoal::cli
