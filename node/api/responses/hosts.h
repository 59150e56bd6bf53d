// The disks, memory and load of hosts, as the API returns them.
#pragma once

#include "node/api/responses/codec.h"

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

// The part of GET /v1/stats that describes hosts.
struct HostStats {
    std::vector<HostUsage> hosts{};
};

}  // namespace shoal::api
