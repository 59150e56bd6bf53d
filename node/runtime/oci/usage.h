// What a container uses now, read from where its control groups account for it.
#pragma once

#include "node/runtime/oci/spec.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host::oci {

struct Usage {
    std::uint64_t cpu_ns = 0;              // of all its processes since it began
    std::uint64_t memory_bytes = 0;        // without the file cache the kernel may drop at once
    std::uint64_t memory_limit_bytes = 0;  // 0: none
    std::uint64_t processes = 0;           // threads included
    std::uint64_t cache_bytes = 0;         // what the kernel may drop
    std::uint64_t memory_kills = 0;        // processes that ended because memory ran out
    std::uint64_t periods = 0;  // in which it had work, where its share of cores is limited
    std::uint64_t throttled_periods = 0;  // of these, those in which it had to wait
    std::uint64_t read_bytes = 0;         // from disks
    std::uint64_t written_bytes = 0;
    std::uint64_t received_bytes = 0;  // through its network, which may be that of its node
    std::uint64_t sent_bytes = 0;
    std::uint64_t began_s = 0;  // since 1970; 0: not known
    friend bool operator==(const Usage&, const Usage&) = default;
};

// Where the kernel shows its files.
struct KernelFiles {
    std::string cgroups = "/sys/fs/cgroup";
    std::string proc = "/proc";
};

// What the control group at `cgroups_path` (as in SpecWish) uses; nothing if there is no such
// group.
[[nodiscard]] std::optional<Usage> read_usage(const std::string& cgroups_path,
                                              const HostFacts& host, const KernelFiles& files = {});

struct Memory {
    std::uint64_t total_bytes = 0;      // 0: not known
    std::uint64_t available_bytes = 0;  // It includes the file cache that the kernel can drop.
    friend bool operator==(const Memory&, const Memory&) = default;
};

[[nodiscard]] Memory read_host_memory(const std::string& meminfo = "/proc/meminfo");

// The memory of the host, as far as the limits of this control group and its ancestors allow.
[[nodiscard]] Memory read_group_memory(std::string cgroups_path, const HostFacts& host,
                                       const KernelFiles& files = {});

}  // namespace shoal::host::oci
