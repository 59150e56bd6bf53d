// Cordons, drains and labels of nodes, and the moves of a rebalance.
#pragma once

#include "node/api/endpoints/common.h"
#include "node/api/replicas.h"

namespace shoal::api {

inline constexpr Endpoint<WrittenName, Empty, WriteQuery> kCordonNode{
    "POST", "/v1/nodes/{name}/cordon", Permission::Administer,
    "stops placing new replicas on a node"};

inline constexpr Endpoint<WrittenName, Empty, WriteQuery> kUncordonNode{
    "POST", "/v1/nodes/{name}/uncordon", Permission::Administer,
    "ends the cordon or the drain of a node"};

struct NewDrain {
    std::optional<std::int64_t> deadline_ms{};
    bool volumes = false;
};

SHOAL_FIELDS(NewDrain, ROW(deadline_ms).duration().at_most(UINT32_MAX), ROW(volumes).if_set());

inline constexpr Endpoint<WrittenName, NewDrain, WriteQuery> kDrainNode{
    "POST", "/v1/nodes/{name}/drain", Permission::Administer,
    "cordons a node and moves its replicas to other nodes"};

struct LabelChange {
    std::map<std::string, std::string> set{};
    std::vector<std::string> remove{};
};

SHOAL_FIELDS(LabelChange, ROW(set).if_set(), ROW(remove).if_set());

inline constexpr Endpoint<WrittenName, LabelChange, WriteQuery> kLabelNode{
    "POST", "/v1/nodes/{name}/labels", Permission::Administer, "sets and removes labels of a node"};

struct NewShutdownDrain {
    std::optional<std::int64_t> drain_ms{};
};

SHOAL_FIELDS(NewShutdownDrain, ROW(drain_ms).duration().at_most(UINT32_MAX));

struct ShutdownDrain {
    std::string id{};  // empty if the node is in no cluster
    std::uint32_t drain_ms = 0;
};

SHOAL_FIELDS(ShutdownDrain, ROW(id).or_null(), ROW(drain_ms));

inline constexpr Endpoint<ShutdownDrain, NewShutdownDrain> kDrainForShutdown{
    "POST",
    "/v1/shutdown/drain",
    Permission::Administer,
    "drains this node until its agent restarts",
    {.who = Who::NoNode}};

struct PlannedMove {
    std::string job{};
    std::uint32_t index = 0;
    std::uint64_t epoch = 0;
    std::string from{};
    std::string to{};
};

SHOAL_SCHEMA("Move", PlannedMove, ROW(job), ROW(index), ROW(epoch), ROW(from), ROW(to));

struct RebalancePlan {
    std::vector<PlannedMove> moves{};
    bool truncated = false;
    std::vector<std::string> skipped{};
};

SHOAL_FIELDS(RebalancePlan, ROW(moves), ROW(truncated), ROW(skipped));

struct RebalanceQuery {
    std::optional<std::string> jobs{};  // separated by commas
};

SHOAL_FIELDS(RebalanceQuery, ROW(jobs));

inline constexpr Endpoint<RebalancePlan, None, RebalanceQuery> kShowRebalancePlan{
    "GET", "/v1/rebalance", Permission::Administer,
    "returns the moves that would load the nodes evenly"};

struct NewReplicaMove {
    std::string job{};
    std::uint32_t index = 0;
    std::optional<std::uint64_t> epoch{};
    std::string to{};
    std::string from{};  // It is ignored, so that a PlannedMove can be sent as it is.
};

SHOAL_FIELDS(NewReplicaMove, ROW(job), ROW(index).at_most(kReplicasMax),
             ROW(epoch).optional(false).tolerant(), ROW(to), ROW(from).optional().tolerant());

inline constexpr Endpoint<WrittenName, NewReplicaMove, WriteQuery> kMoveReplica{
    "POST", "/v1/rebalance/moves", Permission::Administer, "moves one replica to another node"};

struct RebalanceSettings {
    bool automatic = false;
    std::uint32_t after_ms = 0;  // Nothing moves until the members were stable for this long.
};

SHOAL_SCHEMA("RebalanceSettings", RebalanceSettings, ROW(automatic), ROW(after_ms));

inline constexpr Endpoint<RebalanceSettings> kShowRebalanceSettings{
    "GET", "/v1/rebalance/settings", Permission::Administer,
    "returns whether replicas spread by themselves, and how soon"};

// A missing field keeps its value.
struct RebalanceChange {
    std::optional<bool> automatic{};
    std::optional<std::int64_t> after_ms{};
};

SHOAL_FIELDS(RebalanceChange, ROW(automatic), ROW(after_ms).duration().at_most(UINT32_MAX));

struct WrittenRebalanceSettings {
    Written written{};
    RebalanceSettings settings{};
};

SHOAL_FIELDS(WrittenRebalanceSettings, FLAT(written), FLAT(settings));

inline constexpr Endpoint<WrittenRebalanceSettings, RebalanceChange, WriteQuery>
    kSetRebalanceSettings{"PUT", "/v1/rebalance/settings", Permission::Administer,
                          "sets whether replicas spread by themselves, and how soon"};

}  // namespace shoal::api
