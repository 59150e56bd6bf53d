// How a container's program runs and what it may do, as far as the job says so.
//
// The defaults are what a container gets whose job says nothing: 14 capabilities, no new
// privileges, a bounded number of processes.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::job {

struct Ulimit {
    std::int64_t soft = 0;  // -1: none
    std::int64_t hard = 0;
    friend bool operator==(const Ulimit&, const Ulimit&) = default;
};

auto fields(Is<Ulimit> auto& v) {
    return std::tie(v.soft, v.hard);
}

// Whether set-user-id programs and file capabilities grant anything, within the bounding set.
enum class NewPrivileges : std::uint8_t {
    AsBefore = 0,  // an older job: no_new_privileges says whether they do
    Usual = 1,     // the job does not say: they do
    Never = 2,
    Asked = 3,  // as usual, and the job says so
};

[[nodiscard]] constexpr bool valid(NewPrivileges wish) {
    return wish <= NewPrivileges::Asked;
}

struct ProcessWish {
    std::string user{};  // "fish", "1000" or "1000:fish"; empty: the image's
    std::vector<std::string> groups{};
    std::string working_dir{};  // empty: the image's
    std::string hostname{};     // empty: made from the job's name
    std::string domainname{};
    std::string stop_signal{};  // "SIGINT"; empty: the image's, else SIGTERM
    bool tty = false;
    bool stdin_open = false;  // nobody ever writes to it, and it does not end
    bool read_only = false;   // the root file system

    bool privileged = false;             // all capabilities, all devices, no filter of calls
    bool no_new_privileges = true;       // for nodes that know no new_privileges
    std::vector<std::string> cap_add{};  // "NET_ADMIN", "ALL"; in order, each once
    std::vector<std::string> cap_drop{};
    std::map<std::string, std::string> sysctls{};
    std::map<std::string, Ulimit> ulimits{};

    std::uint64_t pids_limit = 0;    // 0: the node's bound
    std::uint64_t cpu_shares = 0;    // 0: by the cores it needs
    std::int64_t memswap_limit = 0;  // memory and swap in bytes; 0: no swap; -1: no limit
    std::uint64_t shm_size = 0;      // bytes; 0: 64 MiB
    // 0: a default, unless the job has `zero_oom_score`.
    std::int32_t oom_score_adj = 0;
    std::vector<std::string> tmpfs{};  // "/scratch:size=64m"

    std::vector<std::string> extra_hosts{};  // "name=address", "name=host-gateway"
    std::vector<std::string> dns{};
    std::vector<std::string> dns_search{};
    std::vector<std::string> dns_opt{};
    NewPrivileges new_privileges = NewPrivileges::AsBefore;
    bool unfiltered = false;             // any system call that its capabilities allow
    bool host_network = false;           // that of its node, with all ports and addresses
    std::vector<std::string> devices{};  // of the host; see device.h
    std::string apparmor{};              // a profile, or kUnconfined; empty: the node's default
    std::uint32_t fs_group = 0;          // an additional group, which owns the volumes; 0: none

    // See device_limits.h.
    std::vector<std::string> device_cgroup_rules{};  // "c 188:* rmw"
    std::uint32_t blkio_weight = 0;                  // 0: the kernel's default
    std::vector<std::string> blkio_weight_device{};  // "/dev/sda:300"
    std::vector<std::string> device_read_bps{};      // "/dev/sda:1048576"
    std::vector<std::string> device_write_bps{};
    std::vector<std::string> device_read_iops{};
    std::vector<std::string> device_write_iops{};

    bool no_network = false;    // The container has only a loopback interface.
    bool host_pid = false;      // It shares the PID namespace of its node.
    bool attach_stdin = false;  // Its program starts when a client connects to its standard input.
    Rest rest{};
    friend bool operator==(const ProcessWish&, const ProcessWish&) = default;

    static constexpr std::size_t kReleasedFields = 29;  // see fields_in_use()
};

auto fields(Is<ProcessWish> auto& v) {
    return std::tie(
        v.user, v.groups, v.working_dir, v.hostname, v.domainname, v.stop_signal, v.tty,
        v.stdin_open, v.read_only, v.privileged, v.no_new_privileges, v.cap_add, v.cap_drop,
        v.sysctls, v.ulimits, v.pids_limit, v.cpu_shares, v.memswap_limit, v.shm_size,
        v.oom_score_adj, v.tmpfs, v.extra_hosts, v.dns, v.dns_search, v.dns_opt, v.new_privileges,
        v.unfiltered, v.host_network, v.devices, v.apparmor, v.fs_group, v.device_cgroup_rules,
        v.blkio_weight, v.blkio_weight_device, v.device_read_bps, v.device_write_bps,
        v.device_read_iops, v.device_write_iops, v.no_network, v.host_pid, v.attach_stdin, v.rest);
}

// `host_network` and `no_network` as the one member that people write.
enum class NetworkMode : std::uint8_t { Own, Host, None };

[[nodiscard]] constexpr bool valid(NetworkMode mode) {
    return mode <= NetworkMode::None;
}

[[nodiscard]] inline NetworkMode network_mode(const ProcessWish& wish) {
    if (wish.no_network) return NetworkMode::None;
    return wish.host_network ? NetworkMode::Host : NetworkMode::Own;
}

inline constexpr std::uint64_t kPidsLimitMax = 4'194'304;  // as many as the kernel counts
inline constexpr std::uint64_t kCpuSharesLeast = 2;
inline constexpr std::uint64_t kCpuSharesMost = 262'144;
inline constexpr std::size_t kProcessListMax = 128;  // of each list

inline constexpr std::string_view kUnconfined = "unconfined";  // no AppArmor profile

inline constexpr std::string_view kAppArmorProfileRule =
    "unconfined, or the name of an AppArmor profile: at most 255 characters, without spaces";
[[nodiscard]] bool is_apparmor_profile(std::string_view name);

// Says what is wrong and what would be right. `memory`: the job's limit, 0 if it has none.
[[nodiscard]] Result<void> validate(const ProcessWish& wish, std::uint64_t memory);

// All texts together, in bytes.
[[nodiscard]] std::size_t text_of(const ProcessWish& wish);

// The capabilities the program ends up with, in order. cap_drop is applied first, then cap_add; ALL
// stands for every one.
[[nodiscard]] std::vector<std::string> capabilities_of(const ProcessWish& wish);

[[nodiscard]] bool gains_privileges(const ProcessWish& wish);

// By what the program could do something to other containers or to the node: "privileged",
// "device /dev/kvm", "capability NET_ADMIN". Nodes keep such texts.
[[nodiscard]] std::vector<std::string> reach_of(const ProcessWish& wish);

// True if there is any such thing. Only nodes that allow it run such a job.
[[nodiscard]] bool needs_privilege(const ProcessWish& wish);

}  // namespace shoal::job
