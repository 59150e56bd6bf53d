// Nodes, their drains and the status of an agent, as the API returns them.
#pragma once

#include "node/api/responses/releases.h"
#include "node/api/warning.h"

namespace shoal::api {

struct Resources {
    double cpus = 0;
    std::uint64_t memory = 0;
};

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

struct LinkTo : Link {
    std::string id{};
    std::string calls_from{};
};

struct NodeLinks {
    std::string node{};
    std::string id{};
    std::vector<LinkTo> links{};
    std::string address_warning{};  // set if its host no longer has the advertised address
};

struct Vote {
    std::string witness{};
    std::string found{};
};

struct Verdict {
    std::string accuser{};
    std::vector<Vote> votes{};
};

struct Maintenance {
    std::string mode{};
    std::string drain_deadline{};
    bool applied = false;
    std::string shutdown{};
};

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
};

struct NodeReplica {
    std::string job{};
    std::uint64_t index = 0;
    std::uint64_t epoch = 0;
    std::string state{};
    bool canary = false;
};

struct RemainingReplica : NodeReplica {
    std::string detail{};
};

struct NodeSlot : NodeReplica {
    std::uint64_t restarts = 0;
    StatusText detail{};
};

struct NodeDetails : Node {
    std::vector<NodeSlot> slots{};
};

struct Drain : Maintenance {
    std::string name{};
    std::string standing{};
    std::string remark{};
    std::vector<RemainingReplica> replicas{};
    std::optional<bool> finished{};  // missing if the agent is older
};

struct Seed {
    std::string address{};
    std::string error{};
    bool rejected = false;
};

struct Absent {
    std::string name{};
    std::string standing{};
    double standing_s = 0;
};

struct LoneImage {
    std::string image{};
    std::string node{};
};

struct SharedPort {
    std::string port{};
    std::string job{};
    std::string reach{};
    std::string detail{};
};

struct Network {
    std::string subnet{};
    std::string tunnel{};
    std::uint64_t tunnel_port = 0;
    std::vector<SharedPort> ports{};
};

struct Status {
    std::string node{};
    std::string id{};
    std::string state{};
    std::string cluster{};
    std::string address{};
    std::string version{};
    double uptime_s = 0;
    std::string data_dir{};
    std::string runtime{};
    std::string containerd_socket{};
    std::vector<Seed> seeds{};
    std::vector<std::string> warnings{};
    Warnings warning_details{};
    std::optional<Network> network{};
    std::string trust{};
    std::vector<std::string> disputes{};
    bool settled = false;
    std::map<std::string, std::uint64_t> nodes{};  // counts by status
    std::vector<Absent> absent{};
    std::vector<LoneImage> lone_images{};
    std::uint64_t jobs = 0;
    std::uint64_t replicas_wanted = 0;
    std::uint64_t replicas_healthy = 0;
    std::uint64_t replicas_complete = 0;  // These are among the wanted ones, and not healthy.
    std::vector<JobRelease> releases{};
    Resources capacity{};
    Resources committed{};
};

}  // namespace shoal::api
