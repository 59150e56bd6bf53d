#include "node/host/features/nodes/node_views.h"

#include "node/host/features/jobs/job_json.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/nodes/link_views.h"
#include "placement/level.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

std::string plain_name(const agent::Agent& agent, const NodeId& node) {
    const auto& facts = agent.placement().view().facts;
    const auto found = facts.find(node);
    return found == facts.end() || found->second.name.empty() ? to_short(node) : found->second.name;
}

// All nodes but those that have left.
std::vector<NodeId> all_nodes(const agent::Agent& agent) {
    std::vector<NodeId> out;
    for (const auto& member : agent.membership().members()) {
        out.push_back(member.claim.about);
    }
    if (std::find(out.begin(), out.end(), agent.self()) == out.end()) out.push_back(agent.self());
    return out;
}

// Facts of a node may outlive its place in the roster.
bool is_known(const agent::Agent& agent, const NodeId& node) {
    return agent.membership().endpoint_of(node) != nullptr;
}

// True if `other` has left and `node` has not: then the name that both have means `node`.
bool gives_way(const agent::Agent& agent, const NodeId& other, const NodeId& node) {
    return standing_of(agent, other) == Standing::Left &&
           standing_of(agent, node) != Standing::Left;
}

}  // namespace

Standing standing_of(const agent::Agent& agent, const NodeId& node) {
    if (node == agent.self()) return Standing::Alive;
    const auto member = agent.membership().find(node);
    return member ? member->standing : Standing::Unreachable;
}

// Asked for every event: without a copy of the roster.
std::string display_name(const agent::Agent& agent, const NodeId& node) {
    auto name = plain_name(agent, node);
    for (const auto& [other, facts] : agent.placement().view().facts) {
        if (other != node && facts.name == name && is_known(agent, other) &&
            !gives_way(agent, other, node)) {
            return name + "~" + to_hex(node).substr(0, 4);
        }
    }
    return name;
}

bool is_named(const agent::Agent& agent, const NodeId& node) {
    const auto& facts = agent.placement().view().facts;
    const auto found = facts.find(node);
    return found != facts.end() && !found->second.name.empty();
}

std::vector<std::string> name_clashes(const agent::Agent& agent) {
    std::map<std::string_view, std::vector<NodeId>> bearers;
    for (const auto& [node, facts] : agent.placement().view().facts) {
        if (!facts.name.empty() && is_known(agent, node)) bearers[facts.name].push_back(node);
    }
    std::vector<std::string> out;
    for (auto& [name, nodes] : bearers) {
        if (nodes.size() < 2) continue;
        std::erase_if(nodes, [&](const auto& node) { return !present(standing_of(agent, node)); });
        if (nodes.size() < 2) continue;
        std::string shown;
        for (const auto& node : nodes) {
            shown += (shown.empty() ? "" : ", ") + display_name(agent, node);
        }
        out.push_back(std::to_string(nodes.size()) + " nodes are named '" + std::string{name} +
                      "', shown as " + shown +
                      "; restart all but one of them with a --name of its own");
    }
    return out;
}

Result<NodeId> find_node(const agent::Agent& agent, const std::string& name) {
    std::vector<NodeId> fit;
    std::set<std::string> names;
    for (const auto& node : all_nodes(agent)) {
        const auto shown = display_name(agent, node);
        if (shown == name) return node;
        const bool by_id = name.size() >= 4 && to_hex(node).starts_with(name);
        if (by_id || plain_name(agent, node) == name) fit.push_back(node);
        names.insert(shown);
    }
    if (fit.size() == 1) return fit.front();
    std::string known;
    for (const auto& shown : names) {
        known += (known.empty() ? "" : ", ") + shown;
    }
    if (fit.empty()) {
        return fail(Errc::NotFound, "there is no node '" + name + "'; there are " + known);
    }
    return fail(Errc::Conflict, "'" + name + "' could be several nodes; there are " + known);
}

namespace {

// The JSON of a member, without what needs a look at the whole roster.
json outline(const Sight& sight, const membership::Member& member) {
    const auto& agent = sight.agent;
    const auto& node = member.claim.about;
    json out = view_link(sight, member);
    out["name"] = display_name(agent, node);
    out["id"] = to_hex(node);
    out["self"] = node == agent.self();
    out["address"] = to_string(member.claim.endpoint);
    out["incarnation"] = member.claim.incarnation;
    const auto verdict = verdict_of(sight, member);
    out["detail"] = detail_of(member.standing, verdict);
    out["verdict"] = verdict ? to_json(*verdict) : json(nullptr);
    placement::NodeFacts facts;
    const auto& all = agent.placement().view().facts;
    if (const auto found = all.find(node); found != all.end()) facts = found->second;
    out["zone"] = facts.zone;
    out["labels"] = facts.labels;
    out["version"] = version_of(facts);
    out["level"] = facts.level;
    out["counts_for_level"] =
        all.contains(node) && placement::is_counted_on(agent.placement().view(), node, sight.now);
    out["draining"] = facts.draining;
    out["runtime"] = facts.runtime;
    out["routes"] = facts.routes;
    out["privileged"] = facts.privileged;
    out["binds"] = facts.binds;
    out["capacity"] = to_json(facts.capacity);
    job::Resources committed;
    json slots = json::array();
    for (const auto& [slot, claims] : agent.placement().view().claims) {
        for (const auto& [owner, claim] : claims) {
            if (owner.first != node || !is_live(claim.state)) continue;
            committed.cpu_milli += claim.need.cpu_milli;
            committed.memory_bytes += claim.need.memory_bytes;
            slots.push_back({{"job", slot.job},
                             {"index", slot.index},
                             {"state", std::string{to_string(claim.state)}},
                             {"epoch", claim.epoch},
                             {"restarts", claim.restarts},
                             {"detail", claim.detail}});
        }
    }
    out["committed"] = to_json(committed);
    out["replicas"] = slots.size();
    out["slots"] = std::move(slots);
    return out;
}

}  // namespace

json view_node(const Sight& sight, const NodeId& node) {
    const auto member = sight.agent.membership().find(node).value_or(membership::Member{});
    auto out = outline(sight, member);
    out["detail"] = detail_of(sight, member);
    return out;
}

json view_nodes(const Sight& sight) {
    std::vector<json> all;
    for (const auto& member : sight.agent.membership().members()) {
        auto one = outline(sight, member);
        one.erase("slots");
        all.push_back(std::move(one));
    }
    std::sort(all.begin(), all.end(), [](const json& a, const json& b) {
        const auto key = [](const json& node) {
            return std::make_pair(!node["self"].get<bool>(), node["name"].get<std::string>());
        };
        return key(a) < key(b);
    });
    return all;
}

json view_standings(const agent::Agent& agent) {
    std::map<std::string, std::uint32_t> counts{{"alive", 0},      {"suspect", 0},
                                                {"agent-down", 0}, {"unreachable", 0},
                                                {"dead", 0},       {"left", 0}};
    for (const auto& node : all_nodes(agent)) {
        ++counts[std::string{to_string(standing_of(agent, node))}];
    }
    return counts;
}

}  // namespace shoal::host
