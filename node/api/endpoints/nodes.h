// The nodes of the cluster, their links and the progress of their drains.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct Resources {
    double cpus = 0;
    std::uint64_t memory = 0;
};

SHOAL_SCHEMA("Resources", Resources, ROW(cpus), ROW(memory));

// How the answering node hears another one.
struct Link {
    std::string standing{};
    std::optional<double> standing_s{};
    std::string answer{};
    std::optional<double> heard_s{};
    std::optional<double> rtt_ms{};
    std::string udp_blocked{};
    std::string tcp_blocked{};
    std::uint64_t local_health = 0;
    bool announced = false;
    std::string way{};
    std::string way_detail{};
};

SHOAL_SCHEMA("Link", Link, ROW(standing), ROW(standing_s).optional(false), ROW(answer),
             ROW(heard_s).or_null(), ROW(rtt_ms).or_null(), ROW(udp_blocked), ROW(tcp_blocked),
             ROW(local_health), ROW(announced), ROW(way).optional(), ROW(way_detail).optional());

struct LinkTo : Link {
    std::string id{};
    std::string calls_from{};
};

SHOAL_SCHEMA("LinkTo", LinkTo, BASE(Link), ROW(id), ROW(calls_from));

struct NodeLinks {
    std::string node{};
    std::string id{};
    std::vector<LinkTo> links{};
    std::string address_warning{};  // set if its host no longer has the advertised address
};

SHOAL_SCHEMA("NodeLinks", NodeLinks, ROW(node), ROW(id), ROW(links),
             ROW(address_warning).optional());

inline constexpr Endpoint<NodeLinks> kListLinks{"GET", "/v1/links", Permission::ViewState,
                                                "lists this node's connections to the other nodes"};

struct Vote {
    std::string witness{};
    std::string found{};
};

SHOAL_SCHEMA("Vote", Vote, ROW(witness), ROW(found));

struct Verdict {
    std::string accuser{};
    std::vector<Vote> votes{};
};

SHOAL_SCHEMA("Verdict", Verdict, ROW(accuser), ROW(votes));

struct Maintenance {
    std::string mode{};
    std::string drain_deadline{};
    bool applied = false;
    std::string shutdown{};
    bool drain_volumes = false;
};

SHOAL_SCHEMA("Maintenance", Maintenance, ROW(mode), ROW(drain_deadline).or_null(), ROW(applied),
             ROW(shutdown), ROW(drain_volumes).if_set());

struct Node : Link, Maintenance {
    std::string name{};
    std::string id{};
    bool self = false;
    std::string address{};
    std::string zone{};
    std::map<std::string, std::string> labels{};
    std::string version{};
    std::string platform{};
    std::uint64_t level = 0;
    bool counts_for_level = false;
    std::uint64_t incarnation = 0;
    bool draining = false;
    Resources capacity{};
    Resources committed{};
    std::uint64_t replicas = 0;
    bool runtime = false;
    bool routes = false;
    bool privileged = false;
    std::vector<std::string> binds{};
    std::vector<std::string> share_servers{};
    std::string detail{};
    std::optional<Verdict> verdict{};
    std::string exclusion{};
    std::string disk_warning{};
    bool short_of_memory = false;
};

SHOAL_SCHEMA("Node", Node, BASE(Link), BASE(Maintenance), ROW(name), ROW(id), ROW(self),
             ROW(address), ROW(zone), ROW(labels), ROW(version), ROW(platform), ROW(level),
             ROW(counts_for_level), ROW(incarnation), ROW(draining), ROW(capacity), ROW(committed),
             ROW(replicas), ROW(runtime), ROW(routes), ROW(privileged), ROW(binds),
             ROW(share_servers), ROW(detail), ROW(verdict).or_null(), ROW(exclusion).optional(),
             ROW(disk_warning).optional(), ROW(short_of_memory).optional());

inline constexpr Endpoint<std::vector<Node>> kListNodes{"GET", "/v1/nodes", Permission::ViewState,
                                                        "lists the nodes, this one first"};

struct NodeReplica {
    std::string job{};
    std::uint64_t index = 0;
    std::uint64_t epoch = 0;
    std::string state{};
    bool canary = false;
};

SHOAL_SCHEMA("NodeReplica", NodeReplica, ROW(job).names(Owner::Job), ROW(index), ROW(epoch),
             ROW(state), ROW(canary));

struct RemainingReplica : NodeReplica {
    std::string detail{};
    std::vector<std::string> awaits{};  // the jobs whose room it is about to get
};

SHOAL_SCHEMA("RemainingReplica", RemainingReplica, BASE(NodeReplica), ROW(detail),
             ROW(awaits).names(Owner::Job).if_set());

struct NodeSlot : NodeReplica {
    std::uint64_t restarts = 0;
    StatusText detail{};
};

SHOAL_SCHEMA("NodeSlot", NodeSlot, BASE(NodeReplica), ROW(restarts), ROW(detail));

struct NodeDetails : Node {
    std::vector<NodeSlot> slots{};
};

SHOAL_SCHEMA("NodeDetails", NodeDetails, BASE(Node), ROW(slots));

inline constexpr Endpoint<NodeDetails> kShowNode{"GET", "/v1/nodes/{name}", Permission::ViewState,
                                                 "returns a node and its replicas"};

struct ForgetQuery {
    WriteQuery write{};
    bool abandon_volumes = false;
};

SHOAL_FIELDS(ForgetQuery, FLAT(write), ROW(abandon_volumes).if_set());

inline constexpr Endpoint<WrittenName, None, ForgetQuery> kForgetNode{
    "DELETE", "/v1/nodes/{name}", Permission::Administer, "forgets a node that will not come back"};

struct Drain : Maintenance {
    std::string name{};
    std::string standing{};
    std::vector<RemainingReplica> replicas{};
    bool finished = false;
};

SHOAL_SCHEMA("Drain", Drain, BASE(Maintenance), ROW(name), ROW(standing), ROW(replicas),
             ROW(finished));

inline constexpr Endpoint<Drain> kShowDrain{"GET", "/v1/nodes/{name}/drain", Permission::ViewState,
                                            "returns the progress of a drain"};

}  // namespace shoal::api
