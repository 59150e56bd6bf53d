#include "node/compat/docker/docker.h"

#include "node/base/ascii.h"
#include "node/base/version.h"
#include "node/compat/docker/feeds.h"
#include "node/compat/docker/routes.h"
#include "node/host/router/answers.h"
#include "node/job/platform.h"

#include <array>
#include <string_view>
#include <utility>

namespace shoal::host::docker {
namespace {

using nlohmann::json;

// Clients pin versions from 1.24 on, and the newest refuse a server below 1.44.
constexpr const char* kApiVersion = "1.44";

void show_version(const Query& query) {
    query.reply({{"Platform", {{"Name", "shoal"}}},
                 {"Version", build_version()},
                 {"ApiVersion", kApiVersion},
                 {"MinAPIVersion", "1.12"},
                 {"Os", "linux"},
                 {"Arch", job::architecture_name(query.snapshot->self().facts.architecture)}});
}

void show_info(const Query& query) {
    const NodeEntry& self = query.snapshot->self();
    const auto containers = query.snapshot->containers(query.scope);
    const auto running = std::ranges::count_if(containers, &Container::is_running);
    const auto nodes = query.snapshot->nodes(query.scope).size();
    const bool is_arm = self.facts.architecture == job::kArm64;
    query.reply({{"ID", to_hex(self.id)},
                 {"Name", self.name},
                 {"ServerVersion", build_version()},
                 {"OperatingSystem", "shoal"},
                 {"OSType", "linux"},
                 {"Architecture", is_arm ? "aarch64" : "x86_64"},
                 {"NCPU", (self.facts.capacity.cpu_milli + 999) / 1000},
                 {"MemTotal", self.facts.capacity.memory_bytes},
                 {"LoggingDriver", "local"},
                 {"Containers", containers.size()},
                 {"ContainersRunning", running},
                 {"ContainersPaused", 0},
                 {"ContainersStopped", std::ssize(containers) - running},
                 {"Swarm",
                  {{"NodeID", to_hex(self.id)},
                   {"NodeAddr", self.address},
                   {"LocalNodeState", "active"},
                   {"ControlAvailable", true},
                   {"Nodes", nodes},
                   {"Managers", nodes}}}});
}

struct ReadRoute {
    std::string_view path;  // * stands for one segment
    void (*answer)(const Query&);
    std::string_view parameters{};  // all that have an effect, but `filters`
    std::string_view filters{};
};

struct WriteAdvice {
    std::string_view path;  // the beginning of it
    const char* command;
};

constexpr std::string_view kLogParameters =
    "stdout stderr follow tail since until timestamps details";

// clang-format off

// The first row that fits counts.
constexpr auto kReadRoutes = std::to_array<ReadRoute>({
    {"version", show_version},
    {"info", show_info},
    {"events", stream_events, "since until", "type event container image label scope"},
    {"containers/json", list_containers, "all limit since before", "id name label status health network"},
    {"containers/*/json", inspect_container},
    {"containers/*/logs", stream_container_logs, kLogParameters},
    {"containers/*/stats", stream_stats, "stream one-shot"},
    {"networks", list_networks, "", "id name label scope driver type"},
    {"networks/*", inspect_network},
    {"services", list_services, "status", "id name label mode"},
    {"services/*", inspect_service},
    {"services/*/logs", stream_service_logs, kLogParameters},
    {"tasks", list_tasks, "", "id name label service node desired-state"},
    {"tasks/*", inspect_task},
    {"tasks/*/logs", stream_task_logs, kLogParameters},
    {"nodes", list_nodes, "", "id name node.label role"},
    {"nodes/*", inspect_node},
});

constexpr auto kWriteAdvice = std::to_array<WriteAdvice>({
    {"containers/create", "shoal run"},
    {"containers/*/start", "shoal start"},
    {"containers/*/unpause", "shoal start"},
    {"containers/*/stop", "shoal stop"},
    {"containers/*/pause", "shoal stop"},
    {"containers/*/kill", "shoal stop"},
    {"containers/*/restart", "shoal restart"},
    {"containers/*/exec", "shoal exec"},
    {"containers/*/attach", "shoal logs -f"},
    {"containers/*/wait", "docker events --filter event=die, or shoal ps --watch"},
    {"containers/*/archive", "shoal cp"},
    {"containers/*/*", "shoal up"},
    {"containers/*", "shoal rm"},
    {"exec", "shoal exec"},
    {"services/create", "shoal up"},
    {"services/*/update", "shoal scale, or shoal up"},
    {"services/*", "shoal rm"},
    {"images/create", "shoal pull"},
    {"images", "shoal image"},
    {"build", "shoal build"},
    {"auth", "shoal login"},
    {"volumes", "shoal volume"},
    {"secrets", "shoal secret"},
    {"nodes", "shoal node"},
    {"swarm", "shoal init, shoal join or shoal leave"},
});

// clang-format on

using Segments = std::vector<std::string_view>;

// Every version of the API gets the same responses, so its prefix is dropped.
Segments segments_of(std::string_view path) {
    auto out = split(path, '/');
    std::erase(out, "");
    if (!out.empty() && out.front().starts_with("v1.") && parse_number(out.front().substr(3))) {
        out.erase(out.begin());
    }
    return out;
}

bool begins_with(const Segments& path, const Segments& pattern) {
    return path.size() >= pattern.size() &&
           std::equal(pattern.begin(), pattern.end(), path.begin(),
                      [](auto wanted, auto given) { return wanted == "*" || wanted == given; });
}

http::Response refuse_write(const Segments& path) {
    const auto* const advice = std::ranges::find_if(kWriteAdvice, [&](const WriteAdvice& one) {
        return begins_with(path, split(one.path, '/'));
    });
    return error_response(403, std::string{"shoal: this socket only reads; use "} +
                                   (advice == kWriteAdvice.end() ? "shoal up" : advice->command));
}

const ReadRoute* find_read_route(const Segments& path) {
    for (const auto& route : kReadRoutes) {
        const auto pattern = split(route.path, '/');
        if (pattern.size() == path.size() && begins_with(path, pattern)) return &route;
    }
    return nullptr;
}

std::vector<std::string> ignored_parameters(const ReadRoute* route, const http::Request& request) {
    std::vector<std::string> out;
    if (route == nullptr) return out;
    auto known = split(route->parameters, ' ');
    if (!route->filters.empty()) known.emplace_back("filters");
    for (const auto& [name, value] : request.query) {
        if (std::ranges::find(known, name) == known.end()) out.push_back(name);
    }
    return out;
}

}  // namespace

struct Api::State {
    Node& node;
    std::shared_ptr<Feeds> feeds;
};

Api::Api(asio::io_context& loop, Node& node, Features& /*features*/, Ask ask)
    : state_(std::make_shared<State>(
          State{node, std::make_shared<Feeds>(loop, node, std::move(ask))})) {}

Api::~Api() = default;

void Api::answer(const Scope& scope, const http::Request& request, const Respond& respond) {
    const auto path = segments_of(request.path);
    const auto* route = find_read_route(path);
    const Respond reply = [respond,
                           ignored = ignored_parameters(route, request)](http::Response response) {
        response.headers["Api-Version"] = kApiVersion;
        response.headers["Ostype"] = "linux";
        respond(with_ignored(std::move(response), ignored));
    };
    if (request.method != "GET" && request.method != "HEAD") return reply(refuse_write(path));
    const bool is_member = state_->node.member() != nullptr;
    if (path == Segments{"_ping"}) {
        return reply({.content_type = "text/plain; charset=utf-8",
                      .body = "OK",
                      .headers = {{"Swarm", is_member ? "active/manager" : "inactive"}}});
    }
    // With another status, `docker inspect` would not go on to the next kind of object.
    if (route == nullptr) {
        return reply(error_response(404, "shoal: this socket only reads, and does not serve " +
                                             request.path + "; see shoal --help"));
    }
    if (!is_member) {
        return reply(error_response(
            503, "shoal: this node is in no cluster; use shoal init, or shoal join ADDR"));
    }
    const auto given = request.query.find("filters");
    auto filters =
        Filters::parse(given == request.query.end() ? "" : given->second, route->filters);
    if (!filters) return reply(error_response(400, filters.error().detail));
    route->answer({.scope = scope,
                   .request = request,
                   .name = std::string{path.size() > 1 ? path[1] : ""},
                   .filters = std::move(*filters),
                   .snapshot = state_->feeds->snapshot(),
                   .now = state_->feeds->now(),
                   .feeds = *state_->feeds,
                   .respond = reply});
}

}  // namespace shoal::host::docker
