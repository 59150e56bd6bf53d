// The settings of `shoal agent`. daemon/option_table.h reads them.
#pragma once

#include "node/base/endpoint.h"
#include "placement/model/types.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

enum class RuntimeKind : std::uint8_t {
    None,  // bids nothing, runs nothing
    Fake,  // containers that exist in this process only: for trying out placement and for tests
    Containerd,
};

// The word of the flag, the configuration file and the status.
[[nodiscard]] inline std::string to_string(RuntimeKind kind) {
    switch (kind) {
        case RuntimeKind::None:
            return "none";
        case RuntimeKind::Fake:
            return "fake";
        case RuntimeKind::Containerd:
            return "containerd";
    }
    return "";
}

enum class NetworkKind : std::uint8_t {
    Bridge,  // each container has a network of its own, on the node's bridge
    Host,    // containers share the host's network
};

// One --face flag.
struct FaceOptions {
    std::string text{};  // as it was given: NAME=ADDRESS[:PORT][,OPTION...]
    std::string name{};
    Endpoint at{};
    bool writes = false;  // whether clients may change the cluster state
    bool requires_token = false;
    std::vector<std::string> kv_prefixes{};  // empty: those of the token, if it requires one
    std::string socket_path{};               // of an API on a UNIX socket, in place of `at`
};

struct AgentOptions {
    std::string data_dir = "/var/lib/shoal";
    std::string socket = "/run/shoal/shoal.sock";
    std::string bind{};       // address to listen on; empty: all
    std::string advertise{};  // address told to others; empty: found by advertise.h
    std::uint16_t port = 7373;
    std::uint16_t tunnel_port = 7374;  // UDP; 0: no tunnel
    std::string name{};                // empty: the host's name
    std::string zone{};
    std::map<std::string, std::string> labels{};
    std::vector<std::string> allow_bind{};   // folders of this host that containers may mount
    std::vector<std::string> allow_mount{};  // servers whose shares containers may mount
    job::Resources capacity{};               // zero: the host's, less 10 %
    RuntimeKind runtime = RuntimeKind::None;
    std::string containerd_socket = "/run/containerd/containerd.sock";
    std::string containerd_namespace = "shoal";
    NetworkKind network = NetworkKind::Bridge;
    std::string bridge_subnet{};    // "10.210.4.0/24"; empty: remembered, or chosen
    std::string service_subnet{};   // the same, for the addresses of services
    bool allow_privileged = false;  // run what could do something to the host
    bool strict_permits = false;    // see placement/model/permit.h
    bool allow_forwarding = false;  // where the agent lets the host forward, for others too
    bool token_to_group = false;    // tell the join token to whoever may use the socket
    std::string http{};             // ADDRESS:PORT of the TCP API; empty: none
    std::string domain = "shoal.internal";
    std::vector<FaceOptions> faces{};
    // The variables that tell containers where the faces are.
    std::map<std::string, std::string> container_environment{};
    std::optional<bool> tunnel_only{};     // containers never fall back to host ports
    std::optional<bool> block_metadata{};  // containers cannot reach cloud metadata services
    bool drop_net_raw = false;             // NET_RAW is not among the default capabilities
    bool restrict_dns_forwarding = true;   // the DNS API forwards only for private addresses
    bool deny_relayed_leave = false;       // other nodes cannot make this one leave
    bool init = false;                     // found a cluster if this node is in none
    std::vector<std::string> join{};       // seeds HOST[:PORT]; join if this node is in no cluster
    std::string token_file{};              // "-": standard input; empty: SHOAL_TOKEN
    std::string record{};                  // write a recording of this run here
    std::string log_level = "info";
    std::uint32_t drain_on_shutdown_ms = 30'000;  // also before a leave; 0: no drain
    std::string disk_key{};                 // the key file; empty: disk.key in the data directory
    std::string gateway = "on";             // "on", "off", or the only address that it listens on
    bool secure = false;                    // `init` fails in a cluster with a shared key
    std::uint32_t stall_grace_ms = 10'000;  // see membership/stalls.h
    std::string provider_dir{};             // empty: /etc/shoal/providers
};

}  // namespace shoal::host
