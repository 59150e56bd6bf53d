// The replicas that get the requests of a route, with their weights.
#pragma once

#include "node/catalog/answers.h"
#include "node/gateway/table.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

namespace shoal::gateway {

struct Server {
    std::string job{};
    std::uint32_t slot = 0;
    NodeId node{};
    std::string address{};     // "10.210.0.5:80"
    std::uint32_t weight = 0;  // from 0 to 256
    bool h2c = false;
    bool canary = false;
    bool stands = false;  // It is past its trial, so it is preferred to another of its slot.
    bool tls = false;
    bool is_stopping = false;
    bool is_fallback = false;   // It runs the last good version during a release.
    bool is_vacated = false;    // Its sticky clients must move.
    std::uint64_t version = 0;  // the generation of its template
    friend bool operator==(const Server&, const Server&) = default;
};

// By name: "SLOT_REPLICA". The first part is the same on all nodes and for all successors.
using Servers = std::map<std::string, Server>;

// Returns the address at which this node reaches a port of a replica, or an empty string.
using AddressOf = std::function<std::string(const catalog::Candidate&, std::uint16_t port)>;

struct RouteServers {
    Servers replicas{};
    Servers forward{};                        // of the job that authenticates the requests
    std::set<std::string> cached_versions{};  // of a route with a cache: the versions that respond
    bool has_volume = false;                  // One of its jobs cannot be replaced without a gap.
    bool expects_replica = false;             // That job is neither stopped nor failing.
};

[[nodiscard]] RouteServers servers_of(const placement::View& view, const Entry& entry,
                                      const AddressOf& address_of);

// "j1a2b3c4ds0" of a server's name.
[[nodiscard]] std::string slot_key(const std::string& server);

// Returns "shop/web.0" for the name of a server of the entry, or an empty string.
[[nodiscard]] std::string replica_of(const Entry& entry, const std::string& server);

using Picks = std::map<std::string, std::string>;

inline constexpr std::uint32_t kShardBuckets = 256;

// The server for each slot_key(). With a final "c", it is the canary of the slot, or else its
// newest replica, so that a promotion moves no client.
[[nodiscard]] Picks sticky_picks(const Servers& servers);
// The server for each bucket, by weight. A new slot takes its share, and no other bucket moves.
[[nodiscard]] Picks shard_picks(const Servers& servers);
// The address for each slot number of the job.
[[nodiscard]] Picks replica_picks(const Servers& servers, const std::string& job);

}  // namespace shoal::gateway
