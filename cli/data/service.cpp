// `shoal service ls`: who answers for each service, and where, as programs are told it.
#include "cli/data/register.h"
#include "cli/frame/commands.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::size_t kGlance = 60;

// "80 at 10.0.0.1:20001, 443 at 10.0.0.1:443"
std::string doors_of(const Json& instance) {
    std::vector<std::string> out;
    const auto address = text_at(instance, "address");
    const bool is_v6 = address.find(':') != std::string::npos;
    for (const auto& door : items_at(instance, "ports")) {
        out.push_back(fmt::format("{}{} at {}:{}", count_at(door, "port"),
                                  text_at(door, "protocol") == "udp" ? "/udp" : "",
                                  is_v6 ? "[" + address + "]" : address, count_at(door, "at")));
    }
    return out.empty() ? "no port" : join(out, ", ");
}

// The state of an instance that is not an endpoint. "healthy" alone would suggest that it is one.
std::string state_of_excluded(const Json& instance) {
    const auto state = text_at(instance, "state");
    return state == "healthy" ? "not ready (last reported healthy)" : state;
}

Outcome<View> list(Context& context, const std::string& only) {
    auto answer = context.client.call({.wanted = "list the services", .path = "/v1/services"});
    if (!answer) return failed(answer.error());
    auto& body = answer->body;
    Json services = Json::array();
    Table table{{"SERVICE", "REPLICA", "NODE", "STATE", "PORTS"}};
    table.wrap_last_column(context.width());
    for (const auto& service : items_at(body, "services")) {
        const auto name = text_at(service, "name");
        if (!only.empty() && name != only && !name.ends_with("/" + only)) continue;
        services.push_back(service);
        const auto& instances = items_at(service, "instances");
        if (instances.empty()) table.row({{name}, {""}, {""}, {"no endpoints", Tone::Bad}, {""}});
        for (const auto& one : instances) {
            const bool answers = is_set(one, "answers");
            const auto why = shortened(printable(text_at(one, "detail")), kGlance);
            const auto state = state_of_excluded(one) + (why.empty() ? "" : ": " + why);
            table.row({{name},
                       {text_at(one, "replica")},
                       {text_at(one, "node")},
                       {answers ? "ready" : state, answers ? Tone::Plain : Tone::Warning},
                       {doors_of(one)}});
        }
    }
    if (!only.empty() && services.empty()) {
        return failed({Exit::Failed, "list the services", "there is no service '" + only + "'",
                       "shoal service ls"});
    }
    auto text = context.printed(table);
    if (const auto silent = texts_at(body, "silent"); !silent.empty()) {
        text += fmt::format("As of {}; unreachable nodes: {}\n", text_at(body, "as_of"),
                            join(silent, ", "));
    }
    auto names = texts_of(services, "name");
    body["services"] = std::move(services);
    return View{std::move(body), std::move(names), std::move(text), {}};
}

}  // namespace

void add_service_commands(Program& program) {
    auto& group = program.group("service", "list service endpoints and register external services");
    auto only = std::make_shared<std::string>();
    auto listing =
        program.command(group, "ls", "list services and their endpoints",
                        [only](Context& context) {
                            return show(context, [&](Context& c) { return list(c, *only); });
                        },
                        {.watch = true});
    listing.add_option("NAME", *only, "show only this service");
    add_register_commands(program, group);
}

}  // namespace shoal::cli
