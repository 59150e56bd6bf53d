// For each service name, the replicas that answer for it: all that a node's container network has
// to know of the cluster.
#pragma once

#include "node/agent/subnets.h"
#include "placement/model/ledger.h"
#include "placement/model/types.h"
#include "placement/model/view.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

struct ServedReplica {
    bool here = false;
    placement::ContainerId container{};          // here
    std::string address{};                       // elsewhere: of its node,
    std::vector<placement::ServedPort> ports{};  // and what leads to it there
    std::uint32_t own_address = 0;    // elsewhere, in a subnet that its node owns; 0: it has none
    std::uint32_t canary_weight = 0;  // of a canary: the percentage of all canaries of its job
    bool needs_tunnel = false;        // elsewhere: `ports` must not be used
    friend bool operator==(const ServedReplica&, const ServedReplica&) = default;
};

struct NamedService {
    std::string name{};                  // of the job, in a project without that
    std::vector<std::string> aliases{};  // what its siblings call it too
    std::vector<ServedReplica> replicas{};
    // Replicas that get no new connections and keep those they have: nothing proves that they have
    // ended.
    std::vector<ServedReplica> staying{};
    bool is_single = false;        // the job wants no replica but one, or none on another node
    bool is_unhealthy = false;     // no replica is healthy, and `replicas` are those that run
    bool round_robin = false;      // its names resolve to `replicas`, not to its virtual address
    bool needs_readiness = false;  // no name lists a replica that is not among `replicas`
    std::string repository{};      // of its image
    std::vector<std::uint32_t> addresses{};  // of its containers, if the job has one replica
    friend bool operator==(const NamedService&, const NamedService&) = default;
};

// A slot below a headless name, as HOSTNAME.NAME.
struct NamedHost {
    std::string name{};  // in lower case
    placement::SlotId slot{};
    std::string slot_service{};  // its name in NamedProject::slots, if it is listed there
    std::optional<ServedReplica> replica{};  // none: only the slot's own replica finds the name
    friend bool operator==(const NamedHost&, const NamedHost&) = default;
};

// What one job contributes to a name that it lists in `services`.
struct ServicePart {
    job::ServiceName declared{};
    std::string name_space{};
    NamedService service{};          // named as in NamedProject::services
    std::vector<NamedHost> hosts{};  // of a headless name
    friend bool operator==(const ServicePart&, const ServicePart&) = default;
};

// A port of a node that leads to a replica, and is not published.
struct FallbackPort {
    NodeId node{};
    job::PlainPort port{};
    std::uint32_t container = 0;  // its address, as that node tells it; 0: unknown
    std::uint16_t container_port = 0;
    friend bool operator==(const FallbackPort&, const FallbackPort&) = default;
};

// What the network needs to keep projects apart.
struct IsolationTable {
    std::vector<FallbackPort> ports{};               // of all replicas on other nodes
    std::vector<job::PlainPort> unlisted{};          // fallback ports here that no claim lists
    std::vector<placement::ContainerId> allowed{};   // here
    std::vector<std::uint32_t> allowed_addresses{};  // on all nodes
    // The addresses of the other nodes whose containers have networks of their own.
    std::map<NodeId, std::string> nodes{};
    std::vector<std::string> tunnel_only{};  // the addresses of members without plain text
    std::vector<placement::ContainerId> metadata_readers{};  // here
    friend bool operator==(const IsolationTable&, const IsolationTable&) = default;
};

// The services that find one another: of a project, or of all projects that name one network.
struct NamedProject {
    std::string name{};                                // of a network: "~" before it
    std::vector<placement::ContainerId> containers{};  // promised by this node
    std::vector<NamedService> services{};
    // What the containers of one job call a service: job -> name -> service.
    std::map<std::string, std::map<std::string, std::string>> links{};
    // Each leads to one slot of a service: "0.db.shop".
    std::vector<NamedService> slots{};
    std::vector<std::uint32_t> addresses{};  // of its containers, as their nodes tell
    std::vector<ServicePart> parts{};
    std::vector<FallbackPort> fallback_ports{};  // of its replicas on other nodes
    friend bool operator==(const NamedProject&, const NamedProject&) = default;
};

// A port that this node answers at for a job, wherever its replicas run.
struct SharedPort {
    job::PlainPort port{};
    std::uint16_t container_port = 0;
    bool everywhere = false;  // at all addresses of the host; else at the one that members know
    bool ipv6 = false;
    NamedService service{};  // named as the job is
    std::string why_not{};   // this node leaves the port alone
    friend bool operator==(const SharedPort&, const SharedPort&) = default;
};

// A host port that this node chose for a container. It may change while the container runs.
struct ChosenPort {
    placement::ContainerId container{};
    std::size_t index = 0;  // among those ports of the container that have a host port
    std::uint16_t container_port = 0;
    std::uint16_t host_port = 0;
    friend bool operator==(const ChosenPort&, const ChosenPort&) = default;
};

// Another node that owns its subnet.
struct NetworkPeer {
    NodeId node{};
    std::string address{};
    agent::SubnetClaim claim{};
    bool dead = false;
    friend bool operator==(const NetworkPeer&, const NetworkPeer&) = default;
};

// Replicas are those that are healthy on nodes nobody suspects; only where a service has none,
// those on suspects, and only where it has none of these either, those last heard healthy on nodes
// that do not answer. Without any healthy replica they are those that run, unless the job needs
// readiness. A certified death ends them all. ServiceIndex makes the table.
struct ServiceTable {
    std::vector<NamedProject> projects{};            // those with containers here
    std::vector<std::string> members{};              // addresses of the other nodes, sorted
    std::string self{};                              // the address of this one
    std::vector<placement::ContainerId> internal{};  // here, and without a way out
    std::vector<SharedPort> shared{};
    std::vector<NetworkPeer> peers{};  // none unless this node owns its subnet
    // All claims, if this node has lost its subnet: the next one lies outside of them.
    std::vector<agent::SubnetClaim> to_avoid{};
    std::vector<ChosenPort> chosen{};
    IsolationTable isolation{};
    std::vector<std::string> floating{};  // see placement::served_addresses()
    bool has_left = false;  // The node has left its cluster, and runs no container any more.
    agent::PublishedAddresses published{};  // A change of these alone makes no new table.
    friend bool operator==(const ServiceTable&, const ServiceTable&) = default;
};

struct ServiceSources {
    const placement::View& view;
    const placement::Ledger& ledger;            // what is promised may be older than its job
    std::map<NodeId, std::string> addresses{};  // of the other members that have not left
    std::string self{};                         // the address of this node
    agent::SubnetClaims subnets{};
    // What a node says of the address of its container; 0: nothing.
    std::function<std::uint32_t(const NodeId&, const placement::ContainerId&)> address_of{};
    std::function<bool(const std::string& job)> is_exempt{};  // from isolation; empty: no job is
    std::function<bool(const std::string& job)> reads_metadata{};  // empty: no job does
};

}  // namespace shoal::host
