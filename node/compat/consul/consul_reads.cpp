#include "node/compat/consul/consul_reads.h"

#include "node/compat/callers.h"
#include "node/compat/consul/consul_catalog.h"
#include "node/compat/consul/consul_nodes.h"
#include "node/compat/consul/consul_parameters.h"
#include "node/compat/consul/consul_registration.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/core/node_names.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::host::consul {
namespace {

using nlohmann::json;

// What an answer is made of.
struct Query {
    const Listing& listing;
    std::string name{};  // of a service, a node or a state, by the path
    Selection selection{};

    [[nodiscard]] std::string self() const { return listing.nodes().at(listing.self()).name; }

    [[nodiscard]] std::vector<Entry> entries(const std::string& service,
                                             const std::string& node = "") const {
        auto narrowed = selection;
        narrowed.service = service;
        narrowed.node = node;
        return entries_of(listing, narrowed);
    }
};

json list_services(const Query& query) {
    return names_of(query.listing, query.selection);
}

json show_service(const Query& query) {
    json out = json::array();
    for (const auto& entry : query.entries(query.name)) {
        out.push_back(flat(entry));
    }
    return out;
}

json show_health(const Query& query) {
    json out = json::array();
    for (auto& entry : query.entries(query.name)) {
        out.push_back({{"Node", std::move(entry.node)},
                       {"Service", std::move(entry.service)},
                       {"Checks", std::move(entry.checks)}});
    }
    return out;
}

// The checks of the services, and with `of_nodes` once that of each of their nodes.
json checks_of(std::vector<Entry> entries, bool of_nodes, const std::string& state = "any") {
    json out = json::array();
    std::set<std::string> nodes;
    for (auto& entry : entries) {
        for (auto& check : entry.checks) {
            if (state != "any" && check["Status"] != state) continue;
            if (&check == &entry.checks.front() &&
                (!of_nodes || !nodes.insert(entry.node["Node"].get<std::string>()).second)) {
                continue;
            }
            out.push_back(std::move(check));
        }
    }
    return out;
}

json service_checks(const Query& query) {
    return checks_of(query.entries(query.name), false);
}

json checks_in_state(const Query& query) {
    return checks_of(entries_of_nodes(query.listing, query.selection), true, query.name);
}

json node_checks(const Query& query) {
    auto selection = query.selection;
    selection.node = query.name;
    return checks_of(entries_of_nodes(query.listing, selection), true);
}

json list_nodes(const Query& query) {
    json out = json::array();
    for (auto& node : nodes_of(query.listing)) {
        if (!is_selected(node, query.selection)) continue;
        const auto place = is_named(node, query.selection.near) ? out.begin() : out.end();
        out.insert(place, std::move(node));
    }
    return out;
}

json services_on(const Query& query, const std::string& node) {
    json out = json::object();
    for (const auto& entry : query.entries("", node)) {
        out[entry.service["ID"].get<std::string>()] = entry.service;
    }
    return out;
}

json show_node(const Query& query) {
    for (const auto& node : nodes_of(query.listing)) {
        if (!is_named(node, query.name)) continue;
        return {{"Node", node}, {"Services", services_on(query, query.name)}};
    }
    return nullptr;
}

json show_node_as_list(const Query& query) {
    auto out = show_node(query);
    json list = json::array();
    for (auto& service : out["Services"]) {
        list.push_back(std::move(service));
    }
    return {{"Node", out["Node"]}, {"Services", std::move(list)}};
}

json own_services(const Query& query) {
    return services_on(query, query.self());
}

// What is discarded is not there.
json own_service(const Query& query) {
    auto all = own_services(query);
    const auto found = all.find(query.name);
    return found == all.end() ? json(json::value_t::discarded) : std::move(*found);
}

json own_checks(const Query& query) {
    json out = json::object();
    for (const auto& check : checks_of(query.entries("", query.self()), false)) {
        out[check["CheckID"].get<std::string>()] = check;
    }
    return out;
}

// Nobody leads; clients ask whether there is anybody.
json show_leader(const Query& query) {
    const auto& address = query.listing.nodes().at(query.listing.self()).address;
    return to_string(Endpoint{address.empty() ? "127.0.0.1" : address, 8300});
}

struct Read {
    std::string_view path;  // a name follows where it ends in '/'
    std::string_view parameters;
    json (*make)(const Query& query);
    json (*of_cluster)(const ClusterView& cluster) = nullptr;  // It is set instead of `make`.
};

constexpr std::string_view kOfInstances = "tag passing near node-meta";

constexpr std::array kReads{
    Read{"/v1/agent/self", "", nullptr, self_of},
    Read{"/v1/agent/version", "", [](const Query& /*query*/) { return version_json(); }},
    Read{"/v1/agent/members", "wan", nullptr, members_of},
    Read{"/v1/agent/services", "", own_services},
    Read{"/v1/agent/service/", "", own_service},
    Read{"/v1/agent/checks", "", own_checks},
    Read{"/v1/catalog/datacenters", "",
         [](const Query& /*query*/) { return json::array({kDatacenter}); }},
    Read{"/v1/catalog/nodes", "near node-meta", list_nodes},
    Read{"/v1/catalog/services", "node-meta", list_services},
    Read{"/v1/catalog/service/", kOfInstances, show_service},
    Read{"/v1/catalog/node/", "", show_node},
    Read{"/v1/catalog/node-services/", "", show_node_as_list},
    Read{"/v1/health/service/", kOfInstances, show_health},
    Read{"/v1/health/checks/", kOfInstances, service_checks},
    Read{"/v1/health/node/", "", node_checks},
    Read{"/v1/health/state/", "near node-meta", checks_in_state},
    Read{"/v1/status/leader", "", show_leader},
    Read{"/v1/status/peers", "",
         [](const Query& query) { return json::array({show_leader(query)}); }}};

// The values of a parameter that may be repeated.
std::vector<std::string> all_values(const std::string& joined) {
    std::vector<std::string> out;
    for (std::string_view rest = joined; !rest.empty();) {
        const auto end = std::min(rest.find('\n'), rest.size());
        if (end > 0) out.emplace_back(rest.substr(0, end));
        rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    return out;
}

// Callers share the rendered answers, so there is no version for each project.
bool may_see_output(const FaceCall& call) {
    return call.caller.has_token && call.caller.grant.is_admin();
}

void answer_with(const FaceCall& call, const Read& read, const std::string& name) {
    const auto takes = [&](const char* parameter) {
        return read.parameters.find(parameter) != std::string_view::npos;
    };
    Selection selection{.passing = takes("passing") && is_on(call, "passing"),
                        .shows_output = may_see_output(call)};
    if (takes("tag")) selection.tags = all_values(call.word("tag"));
    if (takes("node-meta")) selection.node_meta = all_values(call.word("node-meta"));
    if (takes("near")) selection.near = call.word("near");
    // What the answer depends on, besides the services.
    const auto key = text_of({read.path, name, selection.passing, selection.tags,
                              selection.node_meta, selection.near, selection.shows_output});
    if (selection.near == "_agent")
        selection.near = display_name(call.cluster(), call.cluster().self());
    const auto render = [make = read.make, name, selection](const Listing& listing) {
        const auto found = make({listing, name, selection});
        return found.is_discarded() ? plain(404, "unknown service ID: " + name)
                                    : to_response(found);
    };
    answer_when_new(
        call, service_prefixes(),
        [&node = call.node, &directory = call.directory(), of_cluster = read.of_cluster,
         reached = projects_reached_by(call), key, render](const Directory::Respond& respond) {
            if (of_cluster == nullptr) return directory.answer(reached, key, render, respond);
            respond(to_response(of_cluster(node.member()->cluster())));
        });
}

http::Response health_response(bool as_text, const std::string& health, const json& body) {
    auto out = as_text ? plain(200, health) : to_response(body);
    out.status = health == "passing" ? 200 : health == "warning" ? 429 : 503;
    return out;
}

// For load balancers: the status code tells the worst health of the service on this node.
http::Response local_health(const Listing& listing, const std::string& name, bool by_id,
                            bool as_text, bool shows_output) {
    const Query query{.listing = listing, .selection = {.shows_output = shows_output}};
    json all = json::array();
    std::string worst = "passing";
    for (auto& entry : query.entries(by_id ? "" : name, query.self())) {
        if (name.empty() || (by_id && entry.service["ID"] != name)) continue;
        if (worst != "critical" && entry.status != "passing") worst = entry.status;
        entry.checks.erase(0);
        all.push_back({{"AggregatedStatus", entry.status},
                       {"Service", std::move(entry.service)},
                       {"Checks", std::move(entry.checks)}});
    }
    if (all.empty()) return plain(404, "this node has no service '" + name + "'");
    return health_response(as_text, worst, by_id ? all.front() : all);
}

void answer_local_health(const FaceCall& call, const std::string& name, bool by_id) {
    const auto accept = call.request.headers.find("accept");
    const bool as_text =
        call.word("format") == "text" ||
        (accept != call.request.headers.end() && accept->second.starts_with("text/plain"));
    const bool shows_output = may_see_output(call);
    call.directory().answer(
        text_of({"/v1/agent/health", name, by_id, as_text, shows_output}),
        [=](const Listing& listing) {
            return local_health(listing, name, by_id, as_text, shows_output);
        },
        call.respond);
}

}  // namespace

bool answer_read(const FaceCall& call, const std::string& path) {
    constexpr std::string_view kById = "/v1/agent/health/service/id/";
    constexpr std::string_view kByName = "/v1/agent/health/service/name/";
    const bool by_id = path.starts_with(kById);
    const auto* read = std::find_if(kReads.begin(), kReads.end(), [&](const Read& one) {
        return one.path.ends_with('/') ? path.starts_with(one.path) : path == one.path;
    });
    if (read == kReads.end() && !by_id && !path.starts_with(kByName)) return false;
    if (call.request.method != "GET" && call.request.method != "HEAD") {
        call.respond(plain(405, path + " is read-only"));
    } else if (read == kReads.end()) {
        answer_local_health(with_parameters(call, "format"),
                            path.substr((by_id ? kById : kByName).size()), by_id);
    } else if (const auto name = path.substr(read->path.size());
               name.empty() && read->path.ends_with('/')) {
        call.respond(plain(400, "Missing name after " + path));
    } else if (read->make == checks_in_state && name != "any" && !parse_health(name)) {
        call.respond(plain(400, "state: expected any, passing, warning or critical"));
    } else {
        answer_with(with_parameters(call, std::string{kReadParameters}.append(read->parameters)),
                    *read, name);
    }
    return true;
}

}  // namespace shoal::host::consul
