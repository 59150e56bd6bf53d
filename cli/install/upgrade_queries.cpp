#include "cli/install/upgrade_queries.h"

#include "node/api/values.h"

#include <algorithm>
#include <set>

namespace shoal::cli {
namespace {

constexpr const char* kUpgradeWanted = "upgrade the cluster";
constexpr std::int64_t kRecentRestartMs = 600'000;

}  // namespace

Outcome<std::vector<ClusterNode>> nodes_to_upgrade(Client& client,
                                                   const std::vector<std::string>& names) {
    std::set<std::string> ids;
    for (const auto& name : names) {
        const auto node = fetch_node(client, name, "upgrade " + name);
        if (!node) return failed(node.error());
        ids.insert(node->id);
    }
    auto nodes = fetch_nodes(client, kUpgradeWanted);
    if (!nodes) return nodes;
    std::erase_if(*nodes, [&](const ClusterNode& node) {
        return ids.empty() ? node.standing == "left" || !node.exclusion.empty()
                           : !ids.contains(node.id);
    });
    std::ranges::sort(*nodes, {}, [](const ClusterNode& node) {
        return std::tie(node.replicas, node.self, node.name);
    });
    return nodes;
}

Outcome<void> check_ready_for_upgrade(Client& client) {
    const auto nodes = nodes_to_upgrade(client, {});
    if (!nodes) return failed(nodes.error());
    const auto status = fetch_status(client, kUpgradeWanted);
    if (!status) return failed(status.error());
    const auto volumes = fetch_volumes(client, kUpgradeWanted);
    if (!volumes) return failed(volumes.error());
    const auto obstacle = upgrade_obstacle(*nodes, *status, *volumes);
    if (obstacle.empty()) return {};
    return failed({Exit::Conflict, kUpgradeWanted, obstacle,
                   "wait, or name the nodes to upgrade anyway: shoal cluster upgrade NODE..."});
}

Outcome<std::vector<Replica>> steady_replicas_on(Context& context, const std::string& node) {
    const auto jobs = fetch_jobs(context.client, kUpgradeWanted);
    if (!jobs) return failed(jobs.error());
    auto replicas = fetch_slots(context.client, kUpgradeWanted);
    if (!replicas) return replicas;
    std::erase_if(*replicas, [&](const Replica& replica) {
        if (replica.node != node || replica.state != "healthy" || replica.outdated ||
            replica.attempt)
            return true;
        const auto job = std::ranges::find(*jobs, replica.job, &JobLine::name);
        const auto age =
            context.world.wall().ms - api::parse_time(replica.since).value_or(WallTime{}).ms;
        return job == jobs->end() || !job->trigger.empty() ||
               (replica.restarts > 0 && age < kRecentRestartMs);
    });
    return replicas;
}

UpgradeObservation observe_upgraded_node(Client& client, const std::string& id,
                                         const std::string& witness) {
    const auto get = [&](const std::string& node, Request request) {
        request.timeout = std::chrono::seconds{5};
        return client.call_at(node, request);
    };
    const auto status = get(id, request_for(api::kShowStatus, {}));
    if (!status) return {};
    auto replicas = received_list<Replica>(get(id, request_for(api::kListSlots, {})));
    if (!replicas) return {};
    const auto seen = get(witness, request_for(api::kShowNode, {.name = id})).value_or(Answer{});
    return {api::read_response<api::Status>(status->body), std::move(*replicas),
            api::read_response<api::Node>(seen.body)};
}

}  // namespace shoal::cli
