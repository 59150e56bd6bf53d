// `shoal route ls`, `inspect`, `logs`, `weight` and `maintenance`.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/gateway/route_logs.h"
#include "cli/gateway/route_wait.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/api/endpoints/gateway.h"
#include "node/api/endpoints/job_writes.h"
#include "node/base/ascii.h"
#include "node/job/route_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

namespace shoal::cli {
namespace {

struct RouteArguments {
    std::string subject{};
    std::vector<std::string> weights{};
    std::string mode{};
    std::string page{};
    bool follow = false;
    bool moves_sticky = false;
};

std::string services_text(const api::GatewayRoute& route) {
    if (route.services.size() < 2) return route.job.empty() ? "(API)" : route.job;
    std::vector<std::string> out;
    out.reserve(route.services.size());
    for (const auto& service : route.services) {
        out.push_back(fmt::format("{}={}", service.job, service.weight));
    }
    return join(out, ",");
}

bool needs_replicas(const api::GatewayRoute& route) {
    return !route.services.empty() && !route.settings.contains("respond") &&
           !route.settings.contains("redirect");
}

Cell route_note(const api::GatewayRoute& route) {
    auto notes = route.problems;
    const auto tone = notes.empty() ? Tone::Warning : Tone::Bad;
    if (route.state != "serving")
        notes.insert(notes.begin(), route.state == "off" ? "off on this node" : route.state);
    if (route.maintenance) notes.emplace_back("in maintenance");
    if (needs_replicas(route) && route.replicas.empty()) notes.emplace_back("no replica is ready");
    const auto is_idle = [](const auto& replica) { return replica.share == 0; };
    if (!route.replicas.empty() && std::ranges::all_of(route.replicas, is_idle))
        notes.emplace_back("all weights are 0, so it responds with 503");
    notes.insert(notes.end(), route.notes.begin(), route.notes.end());
    return {join(notes, "; "), tone};
}

Outcome<View> route_list(Context& context) {
    const auto answer = context.client.call(api::kListRoutes, {"list the routes"});
    if (!answer) return failed(answer.error());
    Table table{{"ROUTE", "SERVICE", "REPLICAS", "TLS", "NOTE"}};
    table.wrap_last_column(context.width());
    for (const auto& route : *answer) {
        table.row({{route.route},
                   {services_text(route)},
                   {needs_replicas(route) ? std::to_string(route.replicas.size()) : ""},
                   {route.tls},
                   route_note(route)});
    }
    return View{
        json_of(*answer), column(*answer, &api::GatewayRoute::route), context.printed(table), {}};
}

std::string route_details(Context& context, const api::GatewayRoute& route) {
    Table head;
    head.row({{"route"}, {route.route}});
    head.row({{"url"}, {route.url}});
    head.row({{"service"}, {services_text(route)}});
    head.row({{"tls"}, {route.tls}});
    for (const auto& setting : route.settings.items()) {
        const auto& key = setting.key();
        if (key == "host" || key == "path" || key == "tls") continue;
        head.row({{key},
                  {setting.value().is_string() ? setting.value().get<std::string>()
                                               : dump(setting.value())}});
    }
    Table replicas{{"REPLICA", "NODE", "ADDRESS", "SHARE"}};
    for (const auto& replica : route.replicas) {
        replicas.row({{replica.replica + (replica.canary ? " (canary)" : "")},
                      {replica.node},
                      {replica.address},
                      {fmt::format("{:.0f}%", 100 * replica.share)}});
    }
    return context.printed(head) + (needs_replicas(route) ? "\n" + context.printed(replicas) : "");
}

Outcome<View> route_inspection(Context& context, const std::string& url) {
    const auto wanted = "inspect the route of '" + url + "'";
    const auto answer = context.client.call(api::kListRoutes, {.wanted = wanted, .query = {url}});
    if (!answer) return failed(answer.error());
    if (answer->empty()) {
        return failed(
            {Exit::Failed, wanted, "none of the listed routes matches it", "shoal route ls"});
    }
    const auto nodes = living_nodes(context);
    if (!nodes) return failed(nodes.error());
    auto route = answer->front();
    Table states{{"GATEWAY", "STATE", "NOTE"}};
    for (const auto& node : *nodes) {
        auto there =
            context.client.call_at(node, api::kListRoutes, {.wanted = wanted, .query = {url}});
        const auto problem = there ? "it does not have the route yet" : there.error().happened;
        api::GatewayRoute unknown{.state = "unknown", .problems = {problem}};
        api::GatewayRoute& view = there && !there->empty() ? there->front() : unknown;
        route.json["nodes"].push_back(
            {{"node", node}, {"state", view.state}, {"problems", view.problems}});
        const auto state = std::exchange(view.state, "serving");  // The state has its own column.
        states.row(
            {{node}, {state, state == "serving" ? Tone::Good : Tone::Warning}, route_note(view)});
    }
    return View{route.json,
                {route.route},
                route_details(context, route) + "\n" + context.printed(states),
                {}};
}

// "JOB=N", "JOB.SLOT=N" or "JOB=default". Returns the weights of each job.
Outcome<std::map<std::string, api::SlotWeights>> weight_requests(
    const std::vector<std::string>& words) {
    std::map<std::string, api::SlotWeights> out;
    for (const auto& word : words) {
        const auto parts = split(word, '=');
        const auto target = split(parts.front(), '.');
        const auto weight = parse_number(parts.back());
        const bool has_weight =
            weight ? *weight <= job::kRouteWeightMax : parts.back() == "default";
        if (parts.size() != 2 || !has_weight || target.front().empty() || target.size() > 2 ||
            (target.size() == 2 && !parse_number(target.back()))) {
            return failed({Exit::Usage, "set the weight '" + word + "'",
                           "expected JOB=N or JOB.SLOT=N, where N is from 0 to 10000, or 'default'",
                           "shoal route weight shop/web=90 shop/next=10"});
        }
        const std::string slot{target.size() == 2 ? target.back() : "job"};
        out[std::string{target.front()}][slot] = weight;
    }
    return out;
}

Outcome<Exit> run_route_weight(Context& context, const RouteArguments& arguments) {
    const auto requests = weight_requests(arguments.weights);
    if (!requests) return failed(requests.error());
    // A misspelled job must not leave the others with their new weights.
    for (const auto& [name, weights] : *requests) {
        const auto known = fetch_job(context.client, name, "set the weight of '" + name + "'");
        if (!known) return failed(known.error());
    }
    View view{Json::array()};
    for (const auto& [name, weights] : *requests) {
        const auto answer =
            write(context, api::kWeighJob,
                  {.wanted = "set the weight of '" + name + "'",
                   .name = name,
                   .body = {.weights = weights, .move_sticky = arguments.moves_sticky}});
        if (!answer) return failed(answer.error());
        view.document.push_back(answer->json);
        view.names.push_back(name);
        view.text +=
            printable(fmt::format("weights of '{}' saved: {}", name, written(answer->written))) +
            "\n";
    }
    print(view, context.flags.shape, context.world.out);
    const auto is_zero = [](const std::string& word) { return word.ends_with("=0"); };
    if (context.talkative() && !arguments.moves_sticky &&
        std::ranges::any_of(arguments.weights, is_zero)) {
        context.world.err
            << "clients of a sticky route stay at their replica; to move them, add --move-sticky\n";
    }
    return Exit::Ok;
}

Outcome<Exit> run_route_maintenance(Context& context, const RouteArguments& arguments) {
    const auto& host = arguments.subject;
    const bool begins = arguments.mode == "on";
    const auto wanted = fmt::format("turn maintenance {} for '{}'", arguments.mode, host);
    api::MaintenancePage body;
    if (!arguments.page.empty()) {
        if (!begins) return failed({Exit::Usage, wanted, "--page can be used only with 'on'", {}});
        const auto page = read_file(arguments.page, job::kFixedBodyMax);
        if (!page) {
            return failed({Exit::Usage, wanted, "--page: " + page.error().detail,
                           "a page can have 12000 bytes"});
        }
        body.page = api::plain_text(*page);
    }
    auto request =
        begins ? request_for(api::kSetMaintenance, {.wanted = wanted, .name = host, .body = body})
               : request_for(api::kEndMaintenance, {wanted, host});
    const auto sentence = fmt::format("maintenance of '{}' is {}", printable(host), arguments.mode);
    return send_write(context, std::move(request), host, sentence);
}

}  // namespace

void add_route_commands(Program& program) {
    auto& group = program.group("route", "show and control the host names that the gateway serves");
    auto arguments = std::make_shared<RouteArguments>();
    program.command(group, "ls", "list the routes and their problems",
                    [](Context& context) { return show(context, route_list); }, {.watch = true});
    program
        .command(group, "inspect",
                 "show the route of a URL, its guards, and its state on each node",
                 [arguments](Context& context) {
                     return show(context, [&](Context& again) {
                         return route_inspection(again, arguments->subject);
                     });
                 })
        .add_option("URL", arguments->subject, "URL or host name, such as shop.example.com/api")
        .required();
    auto logs =
        program.command(group, "logs", "print the last requests at the gateways of all nodes",
                        [arguments](Context& context) {
                            return print_route_logs(context, arguments->subject, arguments->follow);
                        });
    logs.add_option("HOST", arguments->subject, "print only the requests for this host");
    logs.add_flag("-f,--follow", arguments->follow, "keep printing new requests");
    auto weight = program.command(
        group, "weight", "set the share of requests that a job or a replica gets",
        [arguments](Context& context) { return run_route_weight(context, *arguments); },
        {.acks = true});
    weight.add_flag("--move-sticky", arguments->moves_sticky,
                    "also move sticky clients away from replicas with the weight 0");
    weight
        .add_option("WEIGHT", arguments->weights,
                    "JOB=N or JOB.SLOT=N; N is from 0 to 10000, or 'default'")
        .required();
    auto maintenance = program.command(
        group, "maintenance", "make a host respond with 503 and a maintenance page",
        [arguments](Context& context) { return run_route_maintenance(context, *arguments); },
        {.acks = true});
    maintenance.add_option("HOST", arguments->subject, "host name of a route").required();
    maintenance.add_option("MODE", arguments->mode, "on or off").required().one_of({"on", "off"});
    maintenance.add_option("--page", arguments->page, "HTML file of up to 12000 bytes")
        .type_name("FILE");
}

}  // namespace shoal::cli
