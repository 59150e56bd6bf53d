#include "node/host/core/network_views.h"

#include "node/agent/address_records.h"
#include "node/runtime/network_news.h"
#include "placement/rules/defaults/restrictions.h"

#include <asio/ip/address_v4.hpp>
#include <fmt/format.h>

namespace shoal::host {
namespace {

std::string subnet_text(const agent::SubnetClaim& claim) {
    return asio::ip::address_v4{claim.base}.to_string() + "/" + std::to_string(claim.prefix);
}

std::string lost_subnet_text(const std::string& whose, const agent::SubnetClaim& claim) {
    return whose + " subnet " + subnet_text(claim) +
           " belongs to another node; it takes a free one once it runs no containers, unless "
           "--bridge-subnet names this one";
}

constexpr const char* kNotExchanged = "the two nodes have not exchanged their subnets yet";

// Why a node with containers is no peer of the tunnel.
std::string why_no_peer(const ClusterView& cluster, const NodeId& node,
                        const placement::NodeFacts& facts) {
    if (!facts.routes) return "its containers use the host network";
    const auto& view = cluster.view();
    const auto claims = agent::subnet_claims(cluster.store(), cluster.self());
    if (agent::has_lost_subnet(view, claims))
        return lost_subnet_text("this node's", claims.at(view.self));
    if (claims.contains(node) && !agent::subnet_owners(view, claims).contains(node)) {
        return lost_subnet_text("its", claims.at(node));
    }
    return kNotExchanged;
}

// Why the tunnel does not reach a node with containers; empty if it does.
std::string why_no_tunnel(const Sight& sight, const NodeId& node,
                          const placement::NodeFacts& facts) {
    const auto known = sight.network->detours.find(node);
    if (known == sight.network->detours.end()) return why_no_peer(sight.cluster, node, facts);
    if (known->second.empty() || sight.network->tunnel == "off") return known->second;
    const auto claims = agent::subnet_claims(sight.cluster.store(), sight.cluster.self());
    if (!claims.contains(node) || !claims.at(node).lacks_tunnel) return known->second;
    return "it cannot create its tunnel, usually because WireGuard is missing; 'shoal status' on "
           "that node says why";
}

api::Warnings tunnel_warnings(const Sight& sight) {
    constexpr std::size_t kNamedMax = 3;
    const auto& view = sight.cluster.view();
    api::Warnings out;
    for (const auto& [node, facts] : view.facts) {
        if (node == view.self || !facts.routes || !view.is_present(node)) continue;
        const bool is_cut_off = placement::needs_tunnel(view, node);
        if (!is_cut_off && sight.network->claim.port == 0) continue;
        const auto why = why_no_tunnel(sight, node, facts);
        if (why.empty() || why == kNotExchanged) continue;
        if (out.size() == kNamedMax) {
            out.push_back({"tunnel",
                           "the tunnel does not reach further nodes; 'shoal node reachability' "
                           "names them"});
            break;
        }
        const char* effect = is_cut_off ? "its containers cannot be reached from here"
                                        : "only declared ports answer there, unencrypted";
        out.push_back({"tunnel", fmt::format("the tunnel does not reach {}, so {}: {}",
                                             view.name_of(node), effect, why)});
    }
    return out;
}

// In a network, a name is "shop/db", "shop@alias", "shop#declared" or "0.db.shop".
std::string project_of_name(const agent::AddressDisagreement& one) {
    if (!one.project.starts_with('~')) return one.project;
    const auto end = one.service.find_first_of("/@#");
    return end == std::string::npos ? one.service.substr(one.service.rfind('.') + 1)
                                    : one.service.substr(0, end);
}

// There is one warning for each project. It has one of the project's jobs, which hides it from
// other teams.
api::Warnings disagreement_warnings(const ClusterView& cluster) {
    const auto& view = cluster.view();
    api::Warnings out;
    std::set<std::string> reported;
    for (const auto& one : agent::address_disagreements(cluster.store(), view)) {
        const auto project = project_of_name(one);
        const auto job = view.jobs.lower_bound(project + "/");
        if (job == view.jobs.end() || job::project_of(job->first) != project) continue;
        if (!reported.insert(project).second) continue;
        const auto remedy = one.project == project
                                ? "the whole project"
                                : "all projects on network " + one.project.substr(1);
        out.push_back({.kind = "virtual-address",
                       .text = fmt::format(
                           "services of project {} have different virtual addresses on {} and {}; "
                           "if its programs exchange addresses, as Redis Sentinel does, stop and "
                           "start {}, with the same --service-subnet on all nodes",
                           project, view.name_of(one.first), view.name_of(one.second), remedy),
                       .job = job->first});
    }
    return out;
}

}  // namespace

std::optional<api::Network> view_network(const Sight& sight) {
    if (sight.network == nullptr) return std::nullopt;
    std::vector<api::SharedPort> ports;
    for (const PortNews& one : sight.network->ports) {
        const char* open = one.everywhere ? "all" : "cluster";
        ports.push_back({.port = job::to_string(one.port),
                         .job = one.job,
                         .reach = one.trouble.empty() ? open : "none",
                         .detail = one.trouble});
    }
    return api::Network{.subnet = subnet_text(sight.network->claim),
                        .tunnel = sight.network->tunnel,
                        .tunnel_port = sight.network->claim.port,
                        .ports = std::move(ports)};
}

void add_way(const Sight& sight, const NodeId& node, api::Link& link) {
    const auto& view = sight.cluster.view();
    const auto facts = view.facts.find(node);
    if (sight.network == nullptr || node == view.self || !view.is_present(node) ||
        facts == view.facts.end() || !facts->second.runtime) {
        return;
    }
    const auto why = why_no_tunnel(sight, node, facts->second);
    const char* fallback = placement::needs_tunnel(view, node) ? "none" : "host-ports";
    link.way = why.empty() ? "tunnel" : fallback;
    link.way_detail = why;
}

std::map<NodeId, std::string> unreached_nodes(const Sight& sight) {
    const auto& view = sight.cluster.view();
    const auto own = view.facts.find(view.self);
    // After a restart of the agent, the tunnel works before the network has reported it.
    if (own == view.facts.end() || (own->second.routes && sight.network == nullptr)) return {};
    const auto has_tunnel = [&](const NodeId& node) {
        if (sight.network == nullptr) return false;
        const auto known = sight.network->detours.find(node);
        return known != sight.network->detours.end() && known->second.empty();
    };
    std::map<NodeId, std::string> out;
    for (const auto& member : sight.cluster.membership().members()) {
        const NodeId& node = member.claim.about;
        if (view.is_present(node) && placement::needs_tunnel(view, node) && !has_tunnel(node))
            out[node] = member.claim.endpoint.ip;
    }
    return out;
}

std::string view_address(const ClusterView& cluster, const placement::Held& held) {
    const auto address = agent::container_address(cluster.store(), cluster.self(), held.node,
                                                  {held.claim.slot, held.claim.epoch});
    return address == 0 ? "" : asio::ip::address_v4{address}.to_string();
}

api::Warnings network_warnings(const Sight& sight) {
    auto out = disagreement_warnings(sight.cluster);
    if (sight.network == nullptr) return out;
    const auto& view = sight.cluster.view();
    if (agent::has_lost_subnet(view, agent::subnet_claims(sight.cluster.store(), view.self))) {
        out.push_back({"subnet", lost_subnet_text("this node's", sight.network->claim)});
    }
    append(out, tunnel_warnings(sight));
    for (const PortNews& one : sight.network->ports) {
        if (one.trouble.empty()) continue;
        out.push_back({.kind = "port",
                       .text = "port " + job::to_string(one.port) + " of " + one.job +
                               " does not answer here: " + one.trouble,
                       .job = one.job});
    }
    return out;
}

}  // namespace shoal::host
