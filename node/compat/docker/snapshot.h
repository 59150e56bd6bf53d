// The containers, services and nodes of the cluster at one moment, in Docker's terms.
#pragma once

#include "node/compat/docker/docker.h"
#include "node/job/templates.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::docker {

using Labels = std::map<std::string, std::string>;

struct NodeEntry {
    NodeId id{};
    std::string name{};
    std::string address{};
    Standing standing = Standing::Alive;
    placement::NodeFacts facts{};
    bool is_self = false;
};

// What the containers of one template share. Each container of a pod has one of its own.
struct Workload {
    job::Spec spec{};   // with the template of this container alone
    std::string key{};  // the name in a ContainerId
    bool is_init = false;
    std::string stats_name{};   // the parameter `container` of /v1/stats
    std::string docker_name{};  // the `container_name` of a Compose file; it may be empty
    std::string service_id{};
    std::string service_name{};
    std::map<std::string, std::string> networks{};  // name -> ID; never empty
    // A socket that is limited to projects must have all of these. None has the empty name.
    std::vector<std::string> projects{};
};

struct Container {
    std::string id{};
    std::string task_id{};
    std::string replica_name{};        // "shop-web-0", which no other job can choose
    std::vector<std::string> names{};  // without a slash; clients show the first
    std::shared_ptr<const Workload> workload{};
    std::shared_ptr<const NodeEntry> node{};
    placement::Claim claim{};
    std::string address{};
    std::string_view state{};   // "created", "running", "restarting", "exited" or "dead"
    std::string_view health{};  // "starting", "healthy" or "unhealthy"; empty unless it runs
    // Its entry in the list, without and with the command, once a client has asked for it.
    mutable std::array<std::string, 2> listed{};

    [[nodiscard]] const job::Spec& spec() const { return workload->spec; }

    [[nodiscard]] bool is_running() const { return state == "running"; }

    [[nodiscard]] bool has_ended() const { return state == "exited" || state == "dead"; }

    // A task of Swarm is a replica, so only the main container of a pod is one.
    [[nodiscard]] bool is_task() const { return workload->key.empty(); }

    // Without a check, a container has a health only while it gets no new connections.
    [[nodiscard]] std::string_view shown_health() const {
        return health == "healthy" && claim.health == job::Health::None ? "" : health;
    }
};

using Containers = std::vector<const Container*>;

// It does not refer to the cluster, so it can be compared with a later one. Every function that
// takes a scope returns nothing from outside it.
class Snapshot {
public:
    Snapshot() = default;
    explicit Snapshot(const ClusterView& cluster);

    // The newest comes first.
    [[nodiscard]] Containers containers(const Scope& scope) const;
    [[nodiscard]] std::vector<const Workload*> services(const Scope& scope) const;
    [[nodiscard]] std::vector<const NodeEntry*> nodes(const Scope& scope) const;

    // Returns null if there is none with that whole ID.
    [[nodiscard]] const Container* container(const Scope& scope, const std::string& id) const;

    // Only of a node that is in a cluster.
    [[nodiscard]] const NodeEntry& self() const { return *nodes_.at(self_); }

private:
    void add_job(const ClusterView& cluster, const job::Spec& spec, const std::set<NodeId>& owners);

    NodeId self_{};
    std::map<NodeId, std::shared_ptr<const NodeEntry>> nodes_;
    std::vector<std::shared_ptr<const Workload>> services_;
    std::vector<Container> containers_;
    std::map<std::string, std::size_t> by_id_;
};

// Below these, a change may be one of the snapshot.
[[nodiscard]] const Changes::Prefixes& snapshot_prefixes();

[[nodiscard]] Labels labels_of(const Container& container);
[[nodiscard]] job::ReplicaIdentity identity_of(const Container& container);

}  // namespace shoal::host::docker
