#include "cli/deploy/neighbours.h"

#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/port_text.h"
#include "cli/text/text.h"
#include "node/job/platform.h"
#include "node/job/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

using Names = std::set<std::string>;

std::string attribute_of(const Json& node, std::string_view name) {
    constexpr std::string_view kLabels = "node.labels.";
    if (name == "node.name") return text_at(node, "name");
    if (name == "node.zone") return text_at(node, "zone");
    if (name == job::kArchitectureAttribute)
        return job::architecture_of_platform(text_at(node, "platform"));
    if (!name.starts_with(kLabels)) return {};
    return text_at(member(node, "labels"), std::string{name.substr(kLabels.size())}.c_str());
}

// "node.labels.disk == ssd", "node.zone != west", "node.labels.gpu"
bool holds(const std::string& constraint, const Json& node) {
    for (const auto* sign : {"==", "!="}) {
        const auto at = constraint.find(sign);
        if (at == std::string::npos) continue;
        const std::string name{trimmed(constraint.substr(0, at))};
        const std::string value{trimmed(constraint.substr(at + 2))};
        const bool same =
            attribute_of(node, name) ==
            (name == job::kArchitectureAttribute ? job::architecture_name(value) : value);
        return same == (std::string_view{sign} == "==");
    }
    return !attribute_of(node, trimmed(constraint)).empty();
}

bool could_run(const Json& node, const Json& job) {
    if (!is_set(node, "runtime") || is_set(node, "draining")) return false;
    const auto standing = text_at(node, "standing");
    if (standing != "alive" && standing != "suspect") return false;
    return unmet_constraint(job, node).empty();
}

bool holds_its_ports(const Json& slot) {
    const auto state = text_at(slot, "state");
    return !text_at(slot, "node").empty() && state != "failed" && state != "complete" &&
           state != "lost" && state != "stopped";
}

// The ports whose host ports the job names.
std::vector<PublishedPort> fixed_ports(const Json& job) {
    std::map<std::string, PublishedPort> by_host_port;
    for (const auto& text : texts_at(job, "ports")) {
        const auto port = parse_published(text);
        if (port && port->host_port != 0) by_host_port.emplace(to_string(*port), *port);
    }
    std::vector<PublishedPort> out;
    out.reserve(by_host_port.size());
    for (const auto& [text, port] : by_host_port) {
        out.push_back(port);
    }
    return out;
}

bool has_port(const std::vector<PublishedPort>& ports, const PublishedPort& port) {
    return std::any_of(ports.begin(), ports.end(),
                       [&](const PublishedPort& one) { return overlap(one, port); });
}

// Whether any number of the job's replicas fit on a node, as placement/rules/publishing.h will
// decide.
bool shares_its_ports(const Json& job, const Json& nodes) {
    const auto publish = text_at(job, "publish");
    if (is_global(job) || publish == "host") return false;
    if (text_at(member(job, "process"), "network") == "host") return false;
    for (const auto& text : texts_at(job, "ports")) {
        const auto port = parse_published(text);
        if (!port || port->host_port == 0) continue;
        if (!port->host_ip.empty() || port->count > job::kPortsMax) return false;
    }
    return publish == "ingress" || publish == "all" ||
           std::all_of(nodes.begin(), nodes.end(), [](const Json& node) {
               return is_set(node, "routes") || !could_run(node, Json::object());
           });
}

// For how many replicas a job needs a node each; `fit` nodes could run it.
std::uint64_t nodes_needed(const Json& job, const Json& nodes, std::size_t fit) {
    const std::uint64_t replicas = is_global(job) ? fit : count_at(job, "replicas");
    return shares_its_ports(job, nodes) ? std::min<std::uint64_t>(replicas, 1) : replicas;
}

using Holders = std::map<std::string, std::string>;  // node -> job

using PortsByJob = std::map<std::string, std::vector<PublishedPort>>;

// Jobs that are about to be changed or removed are left out.
PortsByJob ports_that_stay(const Neighbours& around, const Names& moving) {
    PortsByJob out;
    for (const auto& job : around.jobs) {
        const auto name = text_at(job, "name");
        if (!moving.contains(name)) out[name] = fixed_ports(job);
    }
    return out;
}

// Which job holds the port, or one of the range, on which node.
Holders holders_of(const PublishedPort& port, const PortsByJob& ports, const Json& slots) {
    Holders out;
    for (const auto& slot : slots) {
        const auto job = ports.find(text_at(slot, "job"));
        if (job == ports.end() || !holds_its_ports(slot) || !has_port(job->second, port)) continue;
        out[text_at(slot, "node")] = job->first;
    }
    return out;
}

// "other/api on a, b; shop/db on c"
std::string list_of(const Holders& holders) {
    std::map<std::string, std::vector<std::string>> nodes;
    for (const auto& [node, job] : holders) {
        nodes[job].push_back(node);
    }
    std::vector<std::string> parts;
    for (const auto& [job, names] : nodes) {
        parts.push_back(job + " on " + join(names, ", "));
    }
    return join(parts, "; ");
}

// One step's wish for ports.
struct Wish {
    std::string job{};
    std::uint64_t replicas = 0;
    Names fit{};  // nodes that could run one
    std::vector<PublishedPort> ports{};
};

// Why not all who wish for it get it; empty if they do. The others' wishes have been looked at.
std::string shortage(const Wish& wish, const PublishedPort& wanted, const std::vector<Wish>& others,
                     Holders holders) {
    const auto port = (wanted.count > 1 ? "range " : "") + to_string(wanted);
    std::erase_if(holders, [&](const auto& item) { return !wish.fit.contains(item.first); });
    const auto free = wish.fit.size() - holders.size();
    if (!holders.empty() && free == 0) {
        return fmt::format("{}: port {} is taken on every node that could run it, by {}", wish.job,
                           port, list_of(holders));
    }
    if (!holders.empty() && free < wish.replicas) {
        return fmt::format("{}: port {} is free on {}, but is needed by {}; it is taken by {}",
                           wish.job, port, counted(free, "node"), counted(wish.replicas, "replica"),
                           list_of(holders));
    }
    auto replicas = wish.replicas;
    auto nodes = wish.fit;
    std::vector<std::string> rivals;
    for (const auto& other : others) {
        const bool meet = std::any_of(other.fit.begin(), other.fit.end(),
                                      [&](const auto& node) { return wish.fit.contains(node); });
        if (!meet || !has_port(other.ports, wanted)) continue;
        rivals.push_back(other.job);
        replicas += other.replicas;
        nodes.insert(other.fit.begin(), other.fit.end());
    }
    if (rivals.empty() || replicas <= nodes.size()) return {};
    return fmt::format(
        "{}: port {} is also published by {}; it is needed by {} in total, and there {} for them",
        wish.job, port, join(rivals, ", "), counted(replicas, "replica"),
        nodes.size() == 1 ? "is 1 node" : fmt::format("are {} nodes", nodes.size()));
}

bool is_same_socket(const PublishedPort& a, const PublishedPort& b) {
    return overlap(a, b) && (a.host_ip.empty() || b.host_ip.empty() || a.host_ip == b.host_ip);
}

void add_common_ports(const Json& job, const Json& other, std::vector<std::string>& out) {
    const auto others = fixed_ports(other);
    if (others.empty()) return;
    // Ports that are not shared among nodes may be kept apart by constraints.
    const bool is_shared =
        shares_its_ports(job, Json::array()) || shares_its_ports(other, Json::array());
    if (!is_shared && texts_at(job, "constraints") != texts_at(other, "constraints")) return;
    for (auto port : fixed_ports(job)) {
        const auto same = std::ranges::find_if(
            others, [&](const PublishedPort& one) { return is_same_socket(port, one); });
        if (same == others.end()) continue;
        const auto end = std::min(port.host_port + port.count, same->host_port + same->count);
        port.host_port = std::max(port.host_port, same->host_port);
        port.count = end - port.host_port;
        out.push_back(fmt::format(
            "{} and {} both publish port {}, so which of them answers depends on the node; give "
            "one of them another port",
            text_at(other, "name"), text_at(job, "name"), to_string(port)));
    }
}

bool wants_replicas(const Json& job) {
    return is_global(job) || count_at(job, "replicas") > 0;
}

}  // namespace

std::string unmet_constraint(const Json& job, const Json& node) {
    for (const auto& constraint : texts_at(job, "constraints")) {
        if (!holds(constraint, node)) return constraint;
    }
    return {};
}

std::vector<std::string> ports_published_twice(const std::vector<Json>& jobs) {
    std::vector<const Json*> earlier;
    std::vector<std::string> out;
    for (const auto& job : jobs) {
        if (!wants_replicas(job) || fixed_ports(job).empty()) continue;
        for (const auto* other : earlier) {
            add_common_ports(job, *other, out);
        }
        earlier.push_back(&job);
    }
    return out;
}

std::vector<std::string> ports_shared_with_others(const std::vector<Step>& steps,
                                                  const Neighbours& around) {
    std::vector<std::string> out;
    for (const auto& other : around.jobs) {
        const auto own = std::ranges::find(steps, text_at(other, "name"), &Step::name);
        if (own != steps.end() || !wants_replicas(other)) continue;
        for (const auto& step : steps) {
            if (step.kind == Step::Kind::Remove || !wants_replicas(step.job)) continue;
            add_common_ports(step.job, other, out);
        }
    }
    return out;
}

Neighbours look_around(Context& context) {
    Neighbours out;
    for (const auto& [path, into] :
         {std::pair{"/v1/nodes", &out.nodes}, std::pair{"/v1/jobs", &out.jobs},
          std::pair{"/v1/slots", &out.slots}}) {
        auto answer = context.client.call({.wanted = "read the cluster state", .path = path});
        if (answer && answer->body.is_array()) *into = std::move(answer->body);
    }
    return out;
}

std::vector<std::string> collisions(const std::vector<Step>& steps, const Neighbours& around) {
    Names moving;
    for (const auto& step : steps) {
        if (step.kind != Step::Kind::Keep) moving.insert(step.name);
    }
    const auto held = ports_that_stay(around, moving);
    std::vector<Wish> wishes;
    std::vector<std::string> out;
    for (const auto& step : steps) {
        if (step.kind == Step::Kind::Remove || step.kind == Step::Kind::Keep) continue;
        Wish wish{.job = step.name, .ports = fixed_ports(step.job)};
        for (const auto& node : around.nodes) {
            if (could_run(node, step.job)) wish.fit.insert(text_at(node, "name"));
        }
        wish.replicas = nodes_needed(step.job, around.nodes, wish.fit.size());
        for (const auto& port : wish.ports) {
            auto text = shortage(wish, port, wishes, holders_of(port, held, around.slots));
            if (!text.empty()) out.push_back(std::move(text));
        }
        for (const auto& text : unshared_ranges(step.job)) {
            out.push_back(fmt::format("{}: {}", step.name, text));
        }
        wishes.push_back(std::move(wish));
    }
    return out;
}

bool allows_privileges(const Json& nodes) {
    return std::any_of(nodes.begin(), nodes.end(), [](const Json& node) {
        return is_set(node, "privileged") && is_set(node, "runtime");
    });
}

}  // namespace shoal::cli
