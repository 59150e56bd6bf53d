#include "cli/gateway/route_wait.h"

#include "cli/text/text.h"
#include "node/api/endpoints/gateway.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace shoal::cli {
namespace {

// In a larger cluster, these stand for the others.
constexpr std::size_t kGatewaysAsked = 10;
constexpr std::chrono::seconds kRouteTimeout{30};
constexpr std::chrono::milliseconds kRoutePollInterval{100};

struct NodeRoutes {
    std::vector<Received<api::GatewayRoute>> routes{};
    std::string error{};  // why the node does not serve them
    bool is_pending = false;
    bool is_off = false;
};

std::vector<std::string> jobs_of_route(const api::GatewayRoute& route) {
    auto out = column(route.services, &api::RouteService::job);
    if (out.empty()) out.push_back(route.job);
    return out;
}

NodeRoutes routes_at(Context& context, const std::string& node,
                     const std::vector<std::string>& jobs) {
    const auto answer = context.client.call_at(node, api::kListRoutes, {"list the routes"});
    if (!answer) return {.error = answer.error().happened};
    NodeRoutes out;
    std::set<std::string> missing{jobs.begin(), jobs.end()};
    for (const auto& route : *answer) {
        const auto owners = jobs_of_route(route);
        if (std::ranges::find_first_of(owners, jobs) == owners.end()) continue;
        for (const auto& owner : owners) {
            missing.erase(owner);
        }
        out.is_pending = out.is_pending || route.state == "pending";
        out.is_off = out.is_off || route.state == "off";
        if (route.state == "failed") {
            out.error = "route " + route.route + ": " + join(route.problems, "; ");
        }
        out.routes.push_back(route);
    }
    out.is_pending = out.is_pending || !missing.empty();
    return out;
}

// A failure counts only if it lasts, because the gateway tries again every two seconds.
NodeRoutes settled_routes_at(Context& context, const std::string& node,
                             const std::vector<std::string>& jobs,
                             std::chrono::milliseconds start) {
    for (;;) {
        auto out = routes_at(context, node, jobs);
        const auto waited = context.world.now() - start;
        const bool may_recover =
            !out.routes.empty() && !out.error.empty() && waited < std::chrono::seconds{5};
        if (!out.is_pending && !may_recover) return out;
        if (waited < kRouteTimeout && context.world.pause(kRoutePollInterval)) continue;
        if (out.error.empty()) out.error = "its gateway has not taken the routes yet";
        return out;
    }
}

std::vector<std::string> error_lines(
    const std::map<std::string, std::vector<std::string>>& nodes_by_error) {
    std::vector<std::string> out;
    out.reserve(nodes_by_error.size());
    for (const auto& [error, names] : nodes_by_error) {
        out.push_back(fmt::format("on {}: {}", join(names, ", "), error));
    }
    return out;
}

Failure unserved_failure(const std::vector<std::string>& errors) {
    return {Exit::Failed, "serve the routes",
            errors.empty() ? "all agents run with --gateway off" : join(errors, "\n"),
            "the jobs are running, and their routes are served once this is fixed"};
}

Outcome<Exit> report_routes(Context& context,
                            const std::vector<Received<api::GatewayRoute>>& routes) {
    std::vector<std::string> rejected;
    for (const auto& route : routes) {
        const auto subject = "route " + route.route + ": ";
        if (route.state == "rejected") {
            rejected.push_back(
                fmt::format("{}: {}{}", route.job, subject, join(route.problems, "; ")));
            continue;
        }
        for (const auto& problem : route.problems) {
            warn(context, printable(subject + problem));
        }
        if (!context.talkative()) continue;
        for (const auto& note : route.notes) {
            context.world.err << printable(subject + note) << '\n';
        }
        context.world.out << printable(join(jobs_of_route(route), ",") + "  " + route.url) << '\n';
    }
    if (rejected.empty()) return Exit::Ok;
    return failed({Exit::Conflict, "serve the routes", join(rejected, "\n"), "shoal route ls"});
}

}  // namespace

Outcome<std::vector<std::string>> living_nodes(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    std::vector<std::string> out;
    for (const auto& node : *nodes) {
        if (node.standing != "alive") continue;
        out.insert(node.self ? out.begin() : out.end(), node.name);
    }
    return out;
}

Outcome<Exit> wait_for_routes(Context& context, const std::vector<std::string>& jobs) {
    if (jobs.empty()) return Exit::Ok;
    const auto nodes = living_nodes(context);
    if (!nodes) return failed(nodes.error());
    const auto start = context.world.now();
    std::vector<Received<api::GatewayRoute>> served;
    std::map<std::string, std::vector<std::string>> nodes_by_error;
    std::size_t asked = 0;
    for (const auto& node : *nodes) {
        auto state = settled_routes_at(context, node, jobs, start);
        if (state.is_off) continue;
        if (!state.error.empty()) nodes_by_error[state.error].push_back(node);
        if (served.empty() && state.error.empty()) served = std::move(state.routes);
        if (++asked == kGatewaysAsked) break;
    }
    const auto errors = error_lines(nodes_by_error);
    if (served.empty()) {
        return failed(unserved_failure(errors));
    }
    if (!errors.empty()) warn(context, printable(join(errors, "; ")));
    return report_routes(context, served);
}

void await_gateways(Context& context, const std::vector<std::string>& jobs) {
    auto nodes = living_nodes(context).value_or(std::vector<std::string>{});
    if (nodes.empty()) return;
    std::vector<std::string> routed;
    const auto own = routes_at(context, nodes.front(), jobs);
    for (const auto& route : own.routes) {
        routed.push_back(jobs_of_route(route).front());
    }
    nodes.resize(routed.empty() ? 0 : std::min(nodes.size(), kGatewaysAsked));
    const auto start = context.world.now();
    for (const auto& node : nodes) {
        settled_routes_at(context, node, routed, start);
    }
}

}  // namespace shoal::cli
