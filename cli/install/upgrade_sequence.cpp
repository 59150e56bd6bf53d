#include "cli/install/upgrade_sequence.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

std::string upgraded_replica_problem(const Replica& before, const std::vector<Replica>& replicas) {
    const auto now = std::ranges::find_if(replicas, [&](const Replica& one) {
        return one.job == before.job && one.index == before.index && one.of == before.of;
    });
    // Its job may have been removed or scaled down, or may have finished.
    if (now == replicas.end() || now->state == "complete") return {};
    const auto name = fmt::format("its replica {}.{}", before.job, before.index);
    if (now->state != "healthy") return name + " is " + now->state;
    if (now->epoch != before.epoch || now->restarts > before.restarts)
        return name + " was restarted or replaced";
    return {};
}

std::string upgraded_node_problem(const NodeUpgrade& node, const UpgradeObservation& observation) {
    const auto& [status, replicas, seen] = observation;
    if (status.id != node.before.id) return "its agent does not answer";
    if (status.version != node.version) return "its agent reports version " + status.version;
    if (seen.standing != "alive") return "the other nodes do not see it alive";
    if (!status.settled) return "it has not received the cluster state";
    if (node.before.runtime && !seen.runtime) return "it can no longer run containers";
    for (const auto& replica : node.replicas) {
        if (auto problem = upgraded_replica_problem(replica, replicas); !problem.empty())
            return problem;
    }
    return {};
}

}  // namespace

void NodeUpgrade::observe(const UpgradeObservation& observation, std::chrono::milliseconds now) {
    const std::chrono::duration<double> uptime{observation.status.uptime_s};
    problem = upgraded_node_problem(*this, observation);
    if (!problem.empty()) {
        steady_since.reset();
        return;
    }
    if (proven_at) {
        if (uptime < now - *proven_at) problem = "its agent has restarted since its upgrade";
        return;
    }
    if (!steady_since || observation.seen.incarnation != incarnation) steady_since = now;
    incarnation = observation.seen.incarnation;
    if (now - steady_since.value_or(now) >= kUpgradeProof && uptime >= kUpgradeProof) {
        proven_at = now;
    } else {
        problem =
            fmt::format("it has not stayed up and healthy for {} seconds", kUpgradeProof.count());
    }
}

UpgradeStep next_upgrade_step(const std::vector<NodeUpgrade>& nodes) {
    UpgradeStep step;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        if (nodes[i].awaits_proof() || !nodes[i].problem.empty())
            return {UpgradeStep::Kind::Wait, i};
        if (!nodes[i].is_installed && step.kind == UpgradeStep::Kind::Finish)
            step = {UpgradeStep::Kind::Install, i};
    }
    return step;
}

std::string upgrade_obstacle(const std::vector<ClusterNode>& nodes, const api::Status& status,
                             const std::vector<Volume>& volumes) {
    for (const auto& node : nodes) {
        if (!api::is_present(node.standing)) return node.name + " is " + node.standing;
        if (node.draining || node.shutdown == "draining" ||
            (node.mode == "drained" && node.replicas > 0)) {
            return node.name + " is being drained";
        }
    }
    for (const auto& release : status.releases) {
        if (release.state == "rolling" || release.state == "canary")
            return "a release of " + release.job + " is under way";
    }
    for (const auto& volume : volumes) {
        if (volume.move.active) return "the volume " + volume.name + " is being moved";
    }
    return {};
}

}  // namespace shoal::cli
