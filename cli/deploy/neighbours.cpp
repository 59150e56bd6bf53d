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

std::string attribute_of(const api::Node& node, std::string_view name) {
    constexpr std::string_view kLabels = "node.labels.";
    if (name == "node.name") return node.name;
    if (name == "node.zone") return node.zone;
    if (name == job::kArchitectureAttribute) return job::architecture_of_platform(node.platform);
    if (!name.starts_with(kLabels)) return {};
    return value_in(node.labels, std::string{name.substr(kLabels.size())});
}

// "node.labels.disk == ssd", "node.zone != west", "node.labels.gpu"
bool holds(const std::string& constraint, const api::Node& node) {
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

bool could_run(const api::Node& node, const Job& job) {
    if (!node.runtime || node.draining) return false;
    if (!api::is_present(node.standing)) return false;
    return unmet_constraint(job, node).empty();
}

bool holds_its_ports(const api::Slot& slot) {
    return !slot.node.empty() && slot.state != "failed" && slot.state != "complete" &&
           slot.state != "lost" && slot.state != "stopped";
}

// The ports whose host ports the job names.
std::vector<PublishedPort> fixed_ports(const Job& job) {
    std::map<std::string, PublishedPort> by_host_port;
    for (const auto& text : job.ports) {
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
bool shares_its_ports(const Job& job, const std::vector<ClusterNode>& nodes) {
    if (is_global(job) || job.publish == "host") return false;
    if (job.process.network == "host") return false;
    for (const auto& text : job.ports) {
        const auto port = parse_published(text);
        if (!port || port->host_port == 0) continue;
        if (!port->host_ip.empty() || port->count > job::kPortsMax) return false;
    }
    return job.publish == "ingress" || job.publish == "all" ||
           std::ranges::all_of(
               nodes, [](const api::Node& node) { return node.routes || !could_run(node, {}); });
}

// For how many replicas a job needs a node each; `fit` nodes could run it.
std::uint64_t nodes_needed(const Job& job, const std::vector<ClusterNode>& nodes, std::size_t fit) {
    const std::uint64_t replicas = is_global(job) ? fit : job.replicas;
    return shares_its_ports(job, nodes) ? std::min<std::uint64_t>(replicas, 1) : replicas;
}

using Holders = std::map<std::string, std::string>;  // node -> job

using PortsByJob = std::map<std::string, std::vector<PublishedPort>>;

// Jobs that are about to be changed or removed are left out.
PortsByJob ports_that_stay(const Neighbours& around, const Names& moving) {
    PortsByJob out;
    for (const auto& job : around.jobs) {
        if (!moving.contains(job.name)) out[job.name] = fixed_ports(job);
    }
    return out;
}

// Which job holds the port, or one of the range, on which node.
Holders holders_of(const PublishedPort& port, const PortsByJob& ports,
                   const std::vector<Replica>& slots) {
    Holders out;
    for (const auto& slot : slots) {
        const auto job = ports.find(slot.job);
        if (job == ports.end() || !holds_its_ports(slot) || !has_port(job->second, port)) continue;
        out[slot.node] = job->first;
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

void add_common_ports(const Job& job, const Job& other, std::vector<std::string>& out) {
    const auto others = fixed_ports(other);
    if (others.empty()) return;
    // Ports that are not shared among nodes may be kept apart by constraints.
    const bool is_shared = shares_its_ports(job, {}) || shares_its_ports(other, {});
    if (!is_shared && job.constraints != other.constraints) return;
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
            other.name, job.name, to_string(port)));
    }
}

bool wants_replicas(const Job& job) {
    return is_global(job) || job.replicas > 0;
}

}  // namespace

std::string unmet_constraint(const Job& job, const api::Node& node) {
    for (const auto& constraint : job.constraints) {
        if (!holds(constraint, node)) return constraint;
    }
    return {};
}

std::vector<std::string> ports_published_twice(const std::vector<Job>& jobs) {
    std::vector<const Job*> earlier;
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
        const auto own = std::ranges::find(steps, other.name, &Step::name);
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
    out.nodes = fetch_nodes(context.client).value_or(out.nodes);
    out.jobs =
        received_list<Job>(context.client.call(request_for(api::kListJobs, {}))).value_or(out.jobs);
    out.slots = fetch_slots(context.client, {}).value_or(out.slots);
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
            if (could_run(node, step.job)) wish.fit.insert(node.name);
        }
        wish.replicas = nodes_needed(step.job, around.nodes, wish.fit.size());
        for (const auto& port : wish.ports) {
            auto text = shortage(wish, port, wishes, holders_of(port, held, around.slots));
            if (!text.empty()) out.push_back(std::move(text));
        }
        for (const auto& text : unshared_ranges(step.job.json)) {
            out.push_back(fmt::format("{}: {}", step.name, text));
        }
        wishes.push_back(std::move(wish));
    }
    return out;
}

bool allows_privileges(const std::vector<ClusterNode>& nodes) {
    return std::ranges::any_of(
        nodes, [](const api::Node& node) { return node.privileged && node.runtime; });
}

}  // namespace shoal::cli
