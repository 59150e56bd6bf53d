#include "node/host/faces/consul.h"

#include "node/host/daemon/node_views.h"
#include "node/host/faces/consul_agent.h"
#include "node/host/faces/consul_catalog.h"
#include "node/host/faces/consul_values.h"
#include "node/host/faces/consul_words.h"
#include "node/host/faces/known_services.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using consul::Entry;
using consul::plain;
using nlohmann::json;

// What a request asks of the catalog.
struct Question {
    std::string name{};               // of a service, a node or a state, by the path
    std::vector<std::string> tags{};  // that all have
    bool passing = false;             // only such
};

// What answers are made of.
struct Known {
    const agent::Agent& agent;
    const Services& services;
};

// What is discarded is not there.
using Make = json (*)(const Known& known, const Question& question);

bool has_tags(const Entry& entry, const Question& question) {
    const auto& tags = entry.service["Tags"];
    return std::all_of(question.tags.begin(), question.tags.end(), [&](const std::string& tag) {
        return std::find(tags.begin(), tags.end(), tag) != tags.end();
    });
}

std::vector<Entry> instances_of(const Known& known, const Question& question) {
    auto out = consul::entries_of(known.services, question.name);
    std::erase_if(out, [&](const Entry& entry) {
        return !has_tags(entry, question) || (question.passing && entry.status != "passing");
    });
    return out;
}

json list_services(const Known& known, const Question& /*question*/) {
    return consul::names_of(known.services);
}

json show_service(const Known& known, const Question& question) {
    json out = json::array();
    for (const auto& entry : instances_of(known, question)) {
        out.push_back(consul::flat(entry));
    }
    return out;
}

json show_health(const Known& known, const Question& question) {
    json out = json::array();
    for (auto& entry : instances_of(known, question)) {
        out.push_back({{"Node", std::move(entry.node)},
                       {"Service", std::move(entry.service)},
                       {"Checks", std::move(entry.checks)}});
    }
    return out;
}

json service_checks(const Known& known, const Question& question) {
    json out = json::array();
    for (const auto& entry : instances_of(known, question)) {
        out.push_back(entry.checks.back());
    }
    return out;
}

// Checks of all services in that state, and once those of each node.
json checks_in_state(const Known& known, const Question& question) {
    json out = json::array();
    std::set<std::string> nodes;
    for (auto& entry : consul::entries_of(known.services)) {
        for (auto& check : entry.checks) {
            const bool fits = question.name == "any" || check["Status"] == question.name;
            const bool of_node = check["ServiceID"] == "";
            if (!fits || (of_node && !nodes.insert(check["Node"].get<std::string>()).second))
                continue;
            out.push_back(std::move(check));
        }
    }
    return out;
}

// An answer about one node does not pay for the instances of all others.
Services only_on(const Known& known, const std::string& node) {
    Services out;
    for (const auto& service : known.services) {
        out.push_back({service.name, service.registered, service.labels});
        std::copy_if(service.instances.begin(), service.instances.end(),
                     std::back_inserter(out.back().instances),
                     [&](const catalog::Instance& one) { return one.node_name == node; });
    }
    return out;
}

json node_checks(const Known& known, const Question& question) {
    return checks_in_state({known.agent, only_on(known, question.name)}, {.name = "any"});
}

json list_nodes(const Known& known, const Question& /*question*/) {
    return consul::nodes_of(known.agent);
}

json services_on(const Known& known, const std::string& node) {
    json out = json::object();
    for (const auto& entry : consul::entries_of(only_on(known, node))) {
        out[entry.service["ID"].get<std::string>()] = entry.service;
    }
    return out;
}

json show_node(const Known& known, const Question& question) {
    for (const auto& node : consul::nodes_of(known.agent)) {
        if (node["Node"] != question.name) continue;
        return {{"Node", node}, {"Services", services_on(known, question.name)}};
    }
    return nullptr;
}

json show_self(const Known& known, const Question& /*question*/) {
    return consul::self_of(known.agent);
}

json own_services(const Known& known, const Question& /*question*/) {
    return services_on(known, display_name(known.agent, known.agent.self()));
}

json own_service(const Known& known, const Question& question) {
    auto all = own_services(known, question);
    const auto found = all.find(question.name);
    return found == all.end() ? json(json::value_t::discarded) : std::move(*found);
}

json own_checks(const Known& known, const Question& /*question*/) {
    json out = json::object();
    for (const auto& check :
         node_checks(known, {.name = display_name(known.agent, known.agent.self())})) {
        if (check["CheckID"] != "serfHealth") out[check["CheckID"].get<std::string>()] = check;
    }
    return out;
}

json list_members(const Known& known, const Question& /*question*/) {
    return consul::members_of(known.agent);
}

json list_datacenters(const Known& /*known*/, const Question& /*question*/) {
    return {"dc1"};
}

// Nobody leads; clients ask whether there is anybody.
json show_leader(const Known& known, const Question& /*question*/) {
    const auto self = known.agent.membership().find(known.agent.self());
    return to_string(Endpoint{self ? self->claim.endpoint.ip : "127.0.0.1", 8300});
}

json list_peers(const Known& known, const Question& question) {
    return json::array({show_leader(known, question)});
}

struct Read {
    std::string_view path;  // a name follows where it ends in '/'
    Make make;
};

constexpr std::array kReads{
    Read{"/v1/agent/self", show_self},          Read{"/v1/agent/services", own_services},
    Read{"/v1/agent/service/", own_service},    Read{"/v1/agent/checks", own_checks},
    Read{"/v1/agent/members", list_members},    Read{"/v1/catalog/datacenters", list_datacenters},
    Read{"/v1/catalog/nodes", list_nodes},      Read{"/v1/catalog/services", list_services},
    Read{"/v1/catalog/service/", show_service}, Read{"/v1/catalog/node/", show_node},
    Read{"/v1/health/service/", show_health},   Read{"/v1/health/checks/", service_checks},
    Read{"/v1/health/node/", node_checks},      Read{"/v1/health/state/", checks_in_state},
    Read{"/v1/status/leader", show_leader},     Read{"/v1/status/peers", list_peers}};

const Read* find_read(std::string_view path) {
    const auto* found = std::find_if(kReads.begin(), kReads.end(), [&](const Read& read) {
        return read.path.ends_with('/') ? path.starts_with(read.path) : path == read.path;
    });
    return found == kReads.end() ? nullptr : found;
}

Question question_of(const FaceCall& call, const Read& read) {
    Question out{.name = call.request.path.substr(read.path.size())};
    // Clients send `passing=false` and mean nothing by it.
    out.passing = call.has("passing") && call.word("passing") != "false";
    const auto tags = call.word("tag");
    for (std::string_view rest = tags; !rest.empty();) {
        const auto end = std::min(rest.find('\n'), rest.size());
        out.tags.emplace_back(rest.substr(0, end));
        rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    return out;
}

// What the answer depends on, besides what is known.
std::string words_of(const FaceCall& call) {
    std::string out = call.request.path;
    for (const auto* name : {"tag", "passing"}) {
        if (call.has(name)) out.append("?").append(name).append("=").append(call.word(name));
    }
    return out;
}

bool decides_who_leads(std::string_view path) {
    return path.starts_with("/v1/session/") || path == "/v1/txn" || path.starts_with("/v1/lock");
}

}  // namespace

void answer_consul(const FaceCall& call) {
    constexpr std::string_view kValues = "/v1/kv/";
    const auto& path = call.request.path;
    if (path.starts_with(kValues)) {
        return consul::answer_values(call, path.substr(kValues.size()));
    }
    if (decides_who_leads(path)) {
        return call.respond(
            plain(501,
                  "Sessions, locks and transactions need a quorum, which this registry does "
                  "not have: two clients might both be told that they lead"));
    }
    constexpr std::string_view kAgent = "/v1/agent/";
    if (path.starts_with(kAgent) && consul::answer_agent(call, path.substr(kAgent.size()))) return;
    const auto* read = find_read(path);
    if (read == nullptr) return call.respond(plain(404, "there is no " + path + " here"));
    if (call.request.method != "GET" && call.request.method != "HEAD") {
        return call.respond(plain(405, path + " is only read"));
    }
    if (!call.word("filter").empty()) {
        return call.respond(plain(400, "filter: not known here; choose by name, tag and passing"));
    }
    consul::answer_when_new(
        call, service_prefixes(),
        [&node = call.node, &directory = call.directory, make = read->make,
         question = question_of(call, *read), words = words_of(call)]() -> http::Response {
            const auto& text = directory.text(words, [&] {
                const auto services = directory.services();
                const auto found = make({node.member()->agent(), *services}, question);
                return found.is_discarded() ? std::string{} : consul::text_of(found);
            });
            if (text.empty()) return plain(404, "unknown service ID: " + question.name);
            return {.body = text};
        });
}

}  // namespace shoal::host
