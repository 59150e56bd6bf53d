// The OCI runtime spec of one container: restricted by default.
//
// A pure function from what is wanted to text. A job that says nothing gets 14 capabilities, a list
// of allowed system calls, no new privileges, no devices, bounded memory, CPU and processes.
// Whether one may have more than that is decided before (job::needs_privilege); here it is
// given.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"
#include "node/runtime/oci/devices.h"
#include "node/runtime/oci/image.h"
#include "node/runtime/oci/user.h"
#include "node/runtime/oci/vendor.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host::oci {

// What the host can do, and how it accounts for resources.
struct HostFacts {
    // Cgroups version 2 alone. Hybrid hosts count as version 1: that is where their limits are.
    bool unified = false;
    // Without it a limit on memory and swap together is refused by the kernel.
    bool swap_accounting = true;
    bool recursive_read_only = true;  // the kernel has mount_setattr(2), as since Linux 5.12
    std::uint64_t open_files_max = 524'288;
    std::uint64_t capabilities = ~std::uint64_t{0};  // those it can give, a bit each
    std::vector<std::string> sensors{};              // folders that tell what others compute
    bool default_net_raw = true;  // false: a container has NET_RAW only if its job adds it
    bool io_weights = true;       // the kernel has block I/O weights for cgroups
    // Raspberry Pi OS boots without it. runc then fails on any memory setting.
    bool memory_controller = true;
};

[[nodiscard]] HostFacts detect_host(const std::string& cgroups = "/sys/fs/cgroup",
                                    const std::string& processors = "/sys/devices/system/cpu");

// A file of the host that appears inside, read-only.
struct FileMount {
    std::string source{};
    std::string target{};
};

struct SpecWish {
    std::string id{};
    std::string hostname{};
    job::Template container{};  // its volumes by their path on the host
    ImageConfig image{};
    User user{};
    std::string cgroups_path{};       // "/shoal/<namespace>/<id>"
    std::string network_namespace{};  // a path; empty: the host's
    // Files of the host that stand in for the image's; empty: left as they are.
    std::string hosts_file = "/etc/hosts";
    std::string resolver_file = "/etc/resolv.conf";
    std::string hostname_file{};
    bool own_files = false;          // these three are the container's, and it may write them
    std::vector<FileMount> files{};  // small ones that are handed in
    std::string init_path{};         // a static init on the host that reaps; empty: none
    std::vector<std::string> environment{};    // NAME=value, said by the node; wins
    std::vector<Device> devices{};             // that it may use
    std::vector<VendorMount> vendor_mounts{};  // and what these need
    std::vector<VendorHook> vendor_hooks{};
    HostFacts host{};
    std::string apparmor_profile{};  // loaded in the kernel; empty: none
    std::vector<Device> disks{};     // those with I/O limits, by their paths in the job
    std::string input_pipe{};        // the named pipe on the host that carries its standard input
};

inline constexpr std::int64_t kPidsMax = 4096;
// Programs that need more ask for it, up to the host's limit; a high one slows down those that
// close every possible file before they start another program.
inline constexpr std::uint64_t kOpenFiles = 1024;
inline constexpr std::uint64_t kOpenFilesMax = 524'288;

// Refuses what has no program to run, and switches of a network that is the host's.
[[nodiscard]] Result<std::string> make_spec(const SpecWish& wish);

// Whether process 1 of the container is shoal's own: if the job asks for it, or if its standard
// input stays open, because a process inside has to hold the other end. (A terminal stays open by
// itself.)
[[nodiscard]] bool needs_init(const job::Template& container);

// What runs: the job's entrypoint and command, else the image's. A job that names an entrypoint
// does not get the image's command: it belongs to the image's entrypoint.
[[nodiscard]] std::vector<std::string> arguments(const job::Template& container,
                                                 const ImageConfig& image);

}  // namespace shoal::host::oci
