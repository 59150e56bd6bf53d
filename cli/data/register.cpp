#include "cli/data/register.h"

#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/api/endpoints/services.h"
#include "node/api/quantities.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

struct Wish {
    std::string name{};
    std::string id{};
    std::string address{};
    std::string port{};
    std::vector<std::string> tags{};
    std::string http{};
    std::vector<std::string> headers{};
    bool insecure = false;
    std::string tcp{};
    std::string ttl{};
    std::string every = "10s";
    bool has_every = false;
};

Outcome<api::ServiceCheck> check_of(const std::string& kind, const std::string& target,
                                    const std::string& interval, const std::string& wanted) {
    const auto every = parse_duration(interval);
    if (!every) {
        return failed({Exit::Usage, wanted, "'" + interval + "' is not a duration of 1s or more",
                       "a duration such as 10s or 1m"});
    }
    if (*every < std::chrono::seconds{1} && kind != "none") {
        return failed({Exit::Failed,
                       wanted,
                       fmt::format("{}: '{}' is shorter than the minimum of 1s",
                                   kind == "ttl" ? "--ttl" : "--every", interval),
                       {}});
    }
    return api::ServiceCheck{.kind = kind, .target = target, .every_ms = every->count()};
}

Outcome<void> check_http_flags(const Wish& wish, const std::string& wanted) {
    if (wish.http.empty() && (wish.insecure || !wish.headers.empty())) {
        return failed({Exit::Usage, wanted,
                       "--check-header and --check-insecure require an HTTP check",
                       "add --check-http ADDRESS"});
    }
    if (!wish.http.empty() && !wish.http.starts_with("http://") &&
        !wish.http.starts_with("https://")) {
        return failed({Exit::Failed,
                       wanted,
                       "--check-http: expected a URL that begins with http:// or https://",
                       {}});
    }
    return {};
}

// Returns one check for each flag, or one of the kind "none".
Outcome<std::vector<api::ServiceCheck>> checks_of(const Wish& wish, const std::string& wanted) {
    std::vector<Outcome<api::ServiceCheck>> read;
    if (!wish.http.empty()) read.push_back(check_of("http", wish.http, wish.every, wanted));
    if (!wish.tcp.empty()) read.push_back(check_of("tcp", wish.tcp, wish.every, wanted));
    if (!wish.ttl.empty()) read.push_back(check_of("ttl", "", wish.ttl, wanted));
    if (read.empty()) read.push_back(check_of("none", "", wish.every, wanted));
    std::vector<api::ServiceCheck> out;
    for (const auto& check : read) {
        if (!check) return failed(check.error());
        out.push_back(*check);
    }
    if (auto good = check_http_flags(wish, wanted); !good) return failed(good.error());
    out.front().headers = wish.headers;
    out.front().insecure = wish.insecure;
    return out;
}

Outcome<Exit> register_service(Context& context, const Wish& wish) {
    const auto wanted = "register service '" + wish.name + "'";
    const auto checks = checks_of(wish, wanted);
    if (!checks) return failed(checks.error());
    const auto port = parse_number<std::uint16_t>(wish.port.empty() ? "0" : wish.port);
    if (!port) return failed({Exit::Usage, wanted, "'" + wish.port + "' is not a port number", {}});
    const auto id = wish.id.empty() ? wish.name : wish.id;
    api::NewService body{.name = wish.name,
                         .address = wish.address,
                         .port = *port,
                         .tags = wish.tags,
                         .check = checks->front()};
    for (std::size_t index = 1; index < checks->size(); ++index) {
        body.more_checks.emplace_back(api::write_json(checks->at(index)));
    }
    const auto answer = context.client.call(
        api::kRegisterService,
        {.wanted = wanted, .name = id, .body = std::move(body), .repeatable = true});
    if (!answer) return failed(answer.error());
    if (wish.has_every && wish.http.empty() && wish.tcp.empty())
        warn(context, "--every has no effect without --check-http or --check-tcp");
    auto text = fmt::format("'{}' registered with ID {}\n", printable(wish.name), printable(id));
    if (!wish.ttl.empty()) {
        text += fmt::format(
            "It is critical unless it reports its health to this node at least every {}:\n"
            "  POST {} with {{\"health\": \"passing\"}} as application/json\n",
            printable(wish.ttl), api::kReportHealth.path_for(url_escaped(id)));
    }
    print(View{answer->json, {id}, text, {}}, context.flags.shape, context.world.out);
    return Exit::Ok;
}

// The nodes that hold an instance with this ID. The list leaves out those of dead nodes.
std::vector<std::string> holders_of(const api::ServiceList& list, const std::string& id) {
    std::vector<std::string> out;
    for (const auto& service : list.services) {
        if (!service.registered) continue;
        for (const auto& one : service.instances) {
            if (one.replica == id) out.push_back(one.node);
        }
    }
    return out;
}

Outcome<Received<api::Identifier>> delete_instance(Context& context, const std::string& wanted,
                                                   const std::string& id, const std::string& node,
                                                   bool is_absent) {
    if (!is_absent) return context.client.call_at(node, api::kDeregisterService, {wanted, id});
    return context.client.call_at("", api::kDeregisterAbsentService,
                                  {.wanted = wanted, .name = id, .query = {node}});
}

std::string deregistered_text(const std::string& id, const std::string& node, bool is_absent,
                              std::vector<std::string> holders) {
    auto out = "'" + printable(id) + "' deregistered";
    out += is_absent ? " until node " + printable(node) + " returns\n" : "\n";
    std::erase(holders, node);
    for (const auto& other : holders) {
        out += "Node " + printable(other) + " holds another instance with this ID.\n";
    }
    return out;
}

Outcome<Exit> deregister(Context& context, const std::string& id) {
    const auto wanted = "deregister service '" + id + "'";
    const auto list = context.client.call_at("", api::kListServices, {wanted});
    if (!list) return failed(list.error());
    const auto holders = holders_of(*list, id);
    const auto& absent = list->silent;
    auto candidates = holders.empty() ? absent : holders;
    if (!context.flags.node.empty()) candidates = {context.flags.node};
    const bool is_search = holders.empty() && context.flags.node.empty();
    for (const auto& node : candidates) {
        const bool is_absent = std::ranges::count(absent, node) > 0;
        const auto answer = delete_instance(context, wanted, id, node, is_absent);
        if (!answer && is_search && answer.error().exit == Exit::Failed) continue;
        if (!answer) return failed(answer.error());
        print(View{answer->json, {id}, deregistered_text(id, node, is_absent, holders), {}},
              context.flags.shape, context.world.out);
        return Exit::Ok;
    }
    return failed({Exit::Failed, wanted, "no service instance is registered with this ID",
                   "shoal service ls"});
}

}  // namespace

void add_register_commands(Program& program, CLI::App& group) {
    auto wish = std::make_shared<Wish>();
    auto registration = program.command(
        group, "register",
        "register an external service (one that shoal did not start) for service discovery",
        [wish](Context& context) { return register_service(context, *wish); });
    registration.add_option("NAME", wish->name, "name of the service").required();
    registration.add_option("-p,--port", wish->port, "port that the service listens on");
    registration.add_option("--address", wish->address,
                            "address of the service (default: the node's address)");
    registration.add_option("--id", wish->id, "ID of this instance (default: the service name)");
    registration.add_option("--tag", wish->tags, "tag of the service; repeatable");
    registration.add_option("--check-http", wish->http, "URL for an HTTP health check");
    registration.add_option("--check-header", wish->headers,
                            "header of the HTTP health check, as 'Name: value'; repeatable");
    registration.add_flag("--check-insecure", wish->insecure,
                          "skip TLS certificate verification in the HTTP health check");
    registration.add_option("--check-tcp", wish->tcp, "HOST:PORT for a TCP health check");
    registration.add_option(
        "--ttl", wish->ttl,
        "time within which the service must report its health again, with POST " +
            api::kReportHealth.path_for("ID") + " (TTL check)");
    registration.add_option("--every", wish->every, "interval between health checks (default 10s)")
        .when_given([raw = wish.get()] { raw->has_every = true; });

    auto id = std::make_shared<std::string>();
    auto removal = program.command(group, "deregister", "remove a registered service instance",
                                   [id](Context& context) { return deregister(context, *id); });
    removal.add_option("ID", *id, "instance ID, as shown in the REPLICA column of 'service ls'")
        .required();
}

}  // namespace shoal::cli
