// The resource usage of hosts and of their replicas.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

// The file system of a directory. Several directories can share one.
struct DiskUsage {
    std::string use{};  // "data", "volumes" or "images"
    std::string path{};
    std::uint64_t size_bytes = 0;  // without the free blocks that are reserved for root
    std::uint64_t free_bytes = 0;
    std::uint64_t inodes = 0;  // 0: the file system has no limit
    std::uint64_t free_inodes = 0;
    bool low_space = false;
    bool low_inodes = false;
};

SHOAL_SCHEMA("DiskUsage", DiskUsage, ROW(use), ROW(path), ROW(size_bytes), ROW(free_bytes),
             ROW(inodes), ROW(free_inodes), ROW(low_space), ROW(low_inodes));

struct HostUsage {
    std::string node{};
    std::uint64_t cpus = 0;
    double load1 = 0;
    double load5 = 0;
    double load15 = 0;
    std::uint64_t memory_bytes = 0;
    std::uint64_t memory_available_bytes = 0;
    std::vector<DiskUsage> disks{};
};

SHOAL_SCHEMA("HostUsage", HostUsage, ROW(node), ROW(cpus), ROW(load1), ROW(load5), ROW(load15),
             ROW(memory_bytes), ROW(memory_available_bytes), ROW(disks));

struct ReplicaUsage {
    std::string job{};
    std::uint64_t index = 0;
    std::uint64_t epoch = 0;
    std::uint64_t cpu_ns = 0;
    std::uint64_t memory_bytes = 0;
    std::uint64_t memory_limit_bytes = 0;
    std::uint64_t processes = 0;
    std::optional<std::uint64_t> received_bytes{};  // missing if the agent is older
    std::uint64_t sent_bytes = 0;
    std::optional<std::uint64_t> read_bytes{};  // missing if the agent is older
    std::uint64_t written_bytes = 0;
    std::string node{};  // This and `at_ns` are set if the responses of all nodes are merged.
    std::uint64_t at_ns = 0;
};

SHOAL_SCHEMA("Usage", ReplicaUsage, ROW(job).names(Owner::Job), ROW(index), ROW(epoch), ROW(cpu_ns),
             ROW(memory_bytes), ROW(memory_limit_bytes), ROW(processes),
             ROW(received_bytes).optional(false), ROW(sent_bytes), ROW(read_bytes).optional(false),
             ROW(written_bytes), ROW(node).if_set(), ROW(at_ns).if_set());

struct Stats {
    std::string node{};
    std::int64_t at_ns = 0;  // The clock never jumps, so two responses give the share of a core.
    std::vector<ReplicaUsage> containers{};
    std::vector<HostUsage> hosts{};
    std::map<std::string, std::string> missing{};  // by node, why its usage is missing
};

SHOAL_FIELDS(Stats, ROW(node).optional(), ROW(at_ns).optional(), ROW(containers),
             ROW(hosts).if_set(), ROW(missing).if_set());

struct StatsQuery {
    std::optional<std::string> job{};
    std::string container{};
    std::optional<std::string> nodes{};
    bool hosts = false;
};

SHOAL_FIELDS(StatsQuery, ROW(job), ROW(container), ROW(nodes), ROW(hosts));

inline constexpr Endpoint<Stats, None, StatsQuery> kShowStats{
    "GET", "/v1/stats", Permission::ViewState,
    "returns the resource usage of the containers of this node, or of all nodes"};

}  // namespace shoal::api
