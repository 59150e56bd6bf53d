// `shoal route ls`, `inspect`, `logs`, `weight` and `maintenance`.
#include "cli/client/older_agent.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/gateway/route_logs.h"
#include "cli/gateway/route_wait.h"
#include "cli/jobs/job.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/job/route_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>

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

std::string services_text(const Json& route) {
    const auto& services = items_at(route, "services");
    if (services.size() < 2) return text_at(route, "job").empty() ? "(API)" : text_at(route, "job");
    std::vector<std::string> out;
    for (const auto& service : services) {
        out.push_back(fmt::format("{}={}", text_at(service, "job"), count_at(service, "weight")));
    }
    return join(out, ",");
}

bool needs_replicas(const Json& route) {
    const Json& settings = member(route, "settings");
    return !items_at(route, "services").empty() && !settings.contains("respond") &&
           !settings.contains("redirect");
}

Cell route_note(const Json& route) {
    auto notes = texts_at(route, "problems");
    const auto tone = notes.empty() ? Tone::Warning : Tone::Bad;
    const auto state = text_at(route, "state");
    if (state != "serving")
        notes.insert(notes.begin(), state == "off" ? "off on this node" : state);
    if (is_set(route, "maintenance")) notes.emplace_back("in maintenance");
    if (needs_replicas(route) && items_at(route, "replicas").empty())
        notes.emplace_back("no replica is ready");
    const auto& replicas = items_at(route, "replicas");
    const auto is_idle = [](const Json& replica) { return number_at(replica, "share") == 0; };
    if (!replicas.empty() && std::ranges::all_of(replicas, is_idle))
        notes.emplace_back("all weights are 0, so it responds with 503");
    for (auto& note : texts_at(route, "notes")) {
        notes.push_back(std::move(note));
    }
    return {join(notes, "; "), tone};
}

Outcome<View> route_list(Context& context) {
    const auto answer = context.client.call({.wanted = "list the routes", .path = "/v1/routes"});
    if (!answer) return failed(naming_older_agent(answer.error()));
    Table table{{"ROUTE", "SERVICE", "REPLICAS", "TLS", "NOTE"}};
    table.wrap_last_column(context.width());
    for (const auto& route : answer->body) {
        table.row(
            {{text_at(route, "route")},
             {services_text(route)},
             {needs_replicas(route) ? std::to_string(items_at(route, "replicas").size()) : ""},
             {text_at(route, "tls")},
             route_note(route)});
    }
    return View{answer->body, texts_of(answer->body, "route"), context.printed(table), {}};
}

std::string route_details(Context& context, const Json& route) {
    Table head;
    head.row({{"route"}, {text_at(route, "route")}});
    head.row({{"url"}, {text_at(route, "url")}});
    head.row({{"service"}, {services_text(route)}});
    head.row({{"tls"}, {text_at(route, "tls")}});
    for (const auto& setting : member(route, "settings").items()) {
        const auto& key = setting.key();
        if (key == "host" || key == "path" || key == "tls") continue;
        head.row({{key},
                  {setting.value().is_string() ? setting.value().get<std::string>()
                                               : dump(setting.value())}});
    }
    Table replicas{{"REPLICA", "NODE", "ADDRESS", "SHARE"}};
    for (const auto& replica : items_at(route, "replicas")) {
        replicas.row(
            {{text_at(replica, "replica") + (is_set(replica, "canary") ? " (canary)" : "")},
             {text_at(replica, "node")},
             {text_at(replica, "address")},
             {fmt::format("{:.0f}%", 100 * number_at(replica, "share"))}});
    }
    return context.printed(head) + (needs_replicas(route) ? "\n" + context.printed(replicas) : "");
}

Outcome<View> route_inspection(Context& context, const std::string& url) {
    const Request request{.wanted = "inspect the route of '" + url + "'",
                          .path = "/v1/routes",
                          .query = {{"url", url}}};
    const auto answer = context.client.call(request);
    if (!answer) return failed(naming_older_agent(answer.error()));
    if (!answer->body.is_array() || answer->body.empty() || !answer->body.front().is_object()) {
        return failed({Exit::Failed, request.wanted, "none of the listed routes matches it",
                       "shoal route ls"});
    }
    const auto nodes = living_nodes(context);
    if (!nodes) return failed(nodes.error());
    Json route = answer->body.front();
    Table states{{"GATEWAY", "STATE", "NOTE"}};
    for (const auto& node : *nodes) {
        const auto there = context.client.call_at(node, request);
        const bool is_known = there && there->body.is_array() && !there->body.empty();
        const auto problem = there ? "it does not have the route yet" : there.error().happened;
        const Json view =
            is_known ? there->body.front() : Json{{"state", "unknown"}, {"problems", {problem}}};
        const auto state = text_at(view, "state");
        route["nodes"].push_back(
            {{"node", node}, {"state", state}, {"problems", items_at(view, "problems")}});
        Json notes = view;
        notes["state"] = "serving";  // The state has its own column.
        states.row(
            {{node}, {state, state == "serving" ? Tone::Good : Tone::Warning}, route_note(notes)});
    }
    return View{route,
                {text_at(route, "route")},
                route_details(context, route) + "\n" + context.printed(states),
                {}};
}

// "JOB=N", "JOB.SLOT=N" or "JOB=default". Returns the body of the request for each job.
Outcome<std::map<std::string, Json>> weight_requests(const std::vector<std::string>& words) {
    std::map<std::string, Json> out;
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
        out[std::string{target.front()}]["weights"][slot] = weight ? Json(*weight) : Json{};
    }
    return out;
}

Outcome<Exit> run_route_weight(Context& context, const RouteArguments& arguments) {
    const auto requests = weight_requests(arguments.weights);
    if (!requests) return failed(requests.error());
    // A misspelled job must not leave the others with their new weights.
    for (const auto& [name, body] : *requests) {
        const auto known = context.client.call(
            {.wanted = "set the weight of '" + name + "'", .path = job_path(name)});
        if (!known) return failed(known.error());
    }
    View view{Json::array()};
    for (const auto& [name, body] : *requests) {
        Request request{.wanted = "set the weight of '" + name + "'",
                        .method = "POST",
                        .path = job_path(name) + "/weights"};
        request.body.emplace(body);
        if (arguments.moves_sticky) (*request.body)["move_sticky"] = true;
        const auto answer = write(context, std::move(request));
        if (!answer) return failed(naming_older_agent(answer.error()));
        view.document.push_back(*answer);
        view.names.push_back(name);
        view.text +=
            printable(fmt::format("weights of '{}' saved: {}", name, written(*answer))) + "\n";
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
    Request request{.wanted = fmt::format("turn maintenance {} for '{}'", arguments.mode, host),
                    .method = begins ? "PUT" : "DELETE",
                    .path = "/v1/routes/" + url_escaped(host) + "/maintenance"};
    if (begins) request.body.emplace(Json::object());
    if (!arguments.page.empty()) {
        if (!begins)
            return failed({Exit::Usage, request.wanted, "--page can be used only with 'on'", {}});
        const auto page = read_file(arguments.page, job::kFixedBodyMax);
        if (!page) {
            return failed({Exit::Usage, request.wanted, "--page: " + page.error().detail,
                           "a page can have 12000 bytes"});
        }
        (*request.body)["page"] = api::plain_text(*page);
    }
    const auto sentence = fmt::format("maintenance of '{}' is {}", printable(host), arguments.mode);
    return send_write(context, std::move(request), host, sentence).map_error(naming_older_agent);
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
