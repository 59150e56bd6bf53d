#include "node/host/features/nodes/node_views.h"

#include "node/host/core/node_names.h"
#include "node/host/core/verdict.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/nodes/link_views.h"
#include "node/host/features/nodes/maintenance_views.h"
#include "node/host/router/status_json.h"
#include "node/job/platform.h"
#include "placement/model/level.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

const char* exclusion_name(Exclusion exclusion) {
    if (exclusion == Exclusion::None) return "";
    return exclusion == Exclusion::Revoked ? "revoked" : "left-out";
}

// The JSON of a member, without what needs a look at the whole roster.
json outline(const Sight& sight, const membership::Member& member) {
    const auto& cluster = sight.cluster;
    const auto& node = member.claim.about;
    json out = view_link(sight, member);
    out["name"] = display_name(cluster, node);
    out["id"] = to_hex(node);
    out["self"] = node == cluster.self();
    out["address"] = to_string(member.claim.endpoint);
    out["incarnation"] = member.claim.incarnation;
    const auto verdict = verdict_of(sight, member);
    const auto excluded = exclusion_detail(sight, member);
    out["detail"] = excluded.empty() ? detail_of(member.standing, verdict) : excluded;
    out["exclusion"] = exclusion_name(cluster.trust().list().exclusion_of(node));
    out["verdict"] = verdict ? to_json(*verdict) : json(nullptr);
    placement::NodeFacts facts;
    const auto& all = cluster.view().facts;
    if (const auto found = all.find(node); found != all.end()) facts = found->second;
    out["zone"] = facts.zone;
    out["labels"] = facts.labels;
    out["version"] = version_of(facts);
    out["platform"] = all.contains(node) ? job::platform_name(facts.architecture) : "";
    out["level"] = facts.level;
    out["counts_for_level"] =
        all.contains(node) && placement::is_counted_on(cluster.view(), node, sight.now);
    out["draining"] = facts.draining;
    out.update(view_maintenance(cluster, node));
    out["runtime"] = facts.runtime;
    out["routes"] = facts.routes;
    out["privileged"] = facts.privileged;
    out["binds"] = facts.binds;
    out["share_servers"] = facts.share_servers;
    out["capacity"] = to_json(facts.capacity);
    job::Resources committed;
    json slots = json::array();
    for (const auto& [slot, claims] : cluster.view().claims) {
        for (const auto& [owner, claim] : claims) {
            if (owner.first != node || !is_live(claim.state)) continue;
            committed.cpu_milli += claim.need.cpu_milli;
            committed.memory_bytes += claim.need.memory_bytes;
            slots.push_back({{"job", slot.job},
                             {"index", slot.index},
                             {"state", std::string{to_string(claim.state)}},
                             {"epoch", claim.epoch},
                             {"restarts", claim.restarts},
                             {"canary", claim.canary}});
            put_status(slots.back(), "detail", status_of(claim));
        }
    }
    out["committed"] = to_json(committed);
    out["replicas"] = slots.size();
    out["slots"] = std::move(slots);
    return out;
}

}  // namespace

json view_node(const Sight& sight, const NodeId& node) {
    const auto member = sight.cluster.membership().find(node).value_or(membership::Member{});
    auto out = outline(sight, member);
    out["detail"] = detail_of(sight, member);
    return out;
}

json view_nodes(const Sight& sight) {
    std::vector<json> all;
    for (const auto& member : sight.cluster.membership().members()) {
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

json view_standings(const ClusterView& cluster) {
    std::map<std::string, std::uint32_t> counts{{"alive", 0},      {"suspect", 0},
                                                {"agent-down", 0}, {"unreachable", 0},
                                                {"dead", 0},       {"left", 0}};
    for (const auto& node : all_nodes(cluster)) {
        ++counts[std::string{to_string(standing_of(cluster, node))}];
    }
    return counts;
}

}  // namespace shoal::host
