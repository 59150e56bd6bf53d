#include "node/host/core/node_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

namespace shoal::host {
namespace {

// Facts of a node may outlive its place in the roster.
bool is_known(const ClusterView& cluster, const NodeId& node) {
    return cluster.membership().endpoint_of(node) != nullptr;
}

bool is_former_member(const ClusterView& cluster, const NodeId& node) {
    return standing_of(cluster, node) == Standing::Left ||
           cluster.trust().list().revoked().contains(node);
}

// True if only `other` has left or was revoked: then the name that both have means `node`.
bool gives_way(const ClusterView& cluster, const NodeId& other, const NodeId& node) {
    return is_former_member(cluster, other) && !is_former_member(cluster, node);
}

}  // namespace

std::vector<NodeId> all_nodes(const ClusterView& cluster) {
    std::vector<NodeId> out;
    for (const auto& member : cluster.membership().members()) {
        out.push_back(member.claim.about);
    }
    if (std::find(out.begin(), out.end(), cluster.self()) == out.end())
        out.push_back(cluster.self());
    return out;
}

Standing standing_of(const ClusterView& cluster, const NodeId& node) {
    if (node == cluster.self()) return Standing::Alive;
    const auto member = cluster.membership().find(node);
    return member ? member->standing : Standing::Unreachable;
}

// Asked for every event: without a copy of the roster.
std::string display_name(const ClusterView& cluster, const NodeId& node) {
    auto name = cluster.view().name_of(node);
    for (const auto& [other, facts] : cluster.view().facts) {
        if (other != node && facts.name == name && is_known(cluster, other) &&
            !gives_way(cluster, other, node)) {
            return name + "~" + to_hex(node).substr(0, 4);
        }
    }
    return name;
}

bool is_named(const ClusterView& cluster, const NodeId& node) {
    const auto& facts = cluster.view().facts;
    const auto found = facts.find(node);
    return found != facts.end() && !found->second.name.empty();
}

std::vector<std::string> name_clashes(const ClusterView& cluster) {
    std::map<std::string_view, std::vector<NodeId>> bearers;
    for (const auto& [node, facts] : cluster.view().facts) {
        if (!facts.name.empty() && is_known(cluster, node)) bearers[facts.name].push_back(node);
    }
    std::vector<std::string> out;
    for (auto& [name, nodes] : bearers) {
        if (nodes.size() < 2) continue;
        std::erase_if(nodes,
                      [&](const auto& node) { return !present(standing_of(cluster, node)); });
        if (nodes.size() < 2) continue;
        std::string shown;
        for (const auto& node : nodes) {
            shown += (shown.empty() ? "" : ", ") + display_name(cluster, node);
        }
        out.push_back(std::to_string(nodes.size()) + " nodes are named '" + std::string{name} +
                      "', shown as " + shown +
                      "; restart all but one of them with a --name of its own");
    }
    return out;
}

Result<NodeId> find_node(const ClusterView& cluster, const std::string& name) {
    std::vector<NodeId> fit;
    std::set<std::string> names;
    for (const auto& node : all_nodes(cluster)) {
        const auto shown = display_name(cluster, node);
        if (shown == name) return node;
        const bool by_id = name.size() >= 4 && to_hex(node).starts_with(name);
        if (by_id || cluster.view().name_of(node) == name) fit.push_back(node);
        names.insert(shown);
    }
    if (fit.size() == 1) return fit.front();
    if (!fit.empty()) names.clear();  // An ambiguous name lists only its matches.
    for (const auto& node : fit) {
        names.insert(display_name(cluster, node));
    }
    std::string known;
    for (const auto& shown : names) {
        known += (known.empty() ? "" : ", ") + shown;
    }
    if (fit.empty()) {
        return fail(Errc::NotFound, "there is no node '" + name + "'; there are " + known);
    }
    return fail(Errc::Conflict, "'" + name + "' could be several nodes: " + known);
}

}  // namespace shoal::host
