#include "node/host/features/nodes/node_views.h"

#include "node/agent/undertaker.h"
#include "node/host/core/node_names.h"
#include "node/host/core/verdict.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/features/nodes/link_views.h"
#include "node/host/features/nodes/maintenance_views.h"
#include "node/job/platform.h"
#include "placement/model/level.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

namespace shoal::host {
namespace {

const char* exclusion_name(Exclusion exclusion) {
    if (exclusion == Exclusion::None) return "";
    return exclusion == Exclusion::Revoked ? "revoked" : "left-out";
}

// A forgotten node that is still on the member list stays visible, so that it can be revoked.
std::vector<membership::Member> listed_members(const ClusterView& cluster, WallTime wall) {
    auto out = cluster.membership().members();
    std::erase_if(out, [&](const membership::Member& member) {
        return agent::is_long_forgotten(member, cluster.store(), wall) &&
               (!cluster.trust().list().exists() || member.exclusion != Exclusion::None);
    });
    return out;
}

api::Verdict view_verdict(const Verdict& verdict) {
    api::Verdict out{verdict.accuser};
    for (const auto& vote : verdict.votes) {
        out.votes.push_back({vote.witness, std::string{to_string(vote.found)}});
    }
    return out;
}

// Describes a member, without what needs a look at the whole roster.
api::NodeDetails outline(const Sight& sight, const membership::Member& member) {
    const auto& cluster = sight.cluster;
    const auto& node = member.claim.about;
    api::NodeDetails out{{view_link(sight, member), view_maintenance(cluster, node)}};
    out.name = display_name(cluster, node);
    out.id = to_hex(node);
    out.self = node == cluster.self();
    if (member.claim.endpoint != Endpoint{}) out.address = to_string(member.claim.endpoint);
    out.incarnation = member.claim.incarnation;
    const auto verdict = verdict_of(sight, member);
    const auto excluded = exclusion_detail(sight, member);
    out.detail = excluded.empty() ? detail_of(member.standing, verdict) : excluded;
    if (member.stalled) out.detail = detail_of(sight, member);
    out.exclusion = exclusion_name(cluster.trust().list().exclusion_of(node));
    if (verdict) out.verdict = view_verdict(*verdict);
    placement::NodeFacts facts;
    const auto& all = cluster.view().facts;
    if (const auto found = all.find(node); found != all.end()) facts = found->second;
    out.zone = facts.zone;
    out.labels = facts.labels;
    out.version = facts.version;
    out.platform = all.contains(node) ? job::platform_name(facts.architecture) : "";
    out.level = facts.level;
    out.counts_for_level =
        all.contains(node) && placement::is_counted_on(cluster.view(), node, sight.now);
    out.draining = facts.draining;
    out.runtime = facts.runtime;
    out.routes = facts.routes;
    out.privileged = facts.privileged;
    if (cluster.view().is_present(node)) out.disk_warning = facts.disk_warning;
    out.short_of_memory = facts.short_of_memory && cluster.view().is_present(node);
    out.binds = facts.binds;
    out.share_servers = facts.share_servers;
    out.capacity = view_resources(facts.capacity);
    job::Resources committed;
    for (const auto& [slot, claims] : cluster.view().claims) {
        for (const auto& [owner, claim] : claims) {
            if (owner.first != node || !is_live(claim.state)) continue;
            committed.cpu_milli += claim.need.cpu_milli;
            committed.memory_bytes += claim.need.memory_bytes;
            out.slots.push_back({{slot.job, slot.index, claim.epoch,
                                  std::string{to_string(claim.state)}, claim.canary},
                                 claim.restarts,
                                 status_of(claim)});
        }
    }
    out.committed = view_resources(committed);
    out.replicas = out.slots.size();
    return out;
}

}  // namespace

api::NodeDetails view_node(const Sight& sight, const NodeId& node) {
    const auto member = sight.cluster.membership().find(node).value_or(membership::Member{});
    auto out = outline(sight, member);
    out.detail = detail_of(sight, member);
    return out;
}

std::vector<api::Node> view_nodes(const Sight& sight, WallTime wall) {
    std::vector<api::Node> all;
    for (const auto& member : listed_members(sight.cluster, wall)) {
        all.push_back(outline(sight, member));
    }
    std::ranges::sort(all, {}, [](const api::Node& node) {
        return std::pair{!node.self, node.name};
    });
    return all;
}

std::map<std::string, std::uint64_t> view_standings(const ClusterView& cluster, WallTime wall) {
    std::map<std::string, std::uint64_t> counts{{"alive", 0},      {"suspect", 0},
                                                {"agent-down", 0}, {"unreachable", 0},
                                                {"dead", 0},       {"left", 0}};
    for (const auto& member : listed_members(cluster, wall)) {
        ++counts[std::string{to_string(member.standing)}];
    }
    return counts;
}

}  // namespace shoal::host
