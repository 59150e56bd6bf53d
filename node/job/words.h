// The kernel's words for how a program runs and what it may do: capabilities, signals, limits,
// switches. Compose files, jobs and what a runtime is told all use these.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

// "NET_ADMIN" for "net_admin", "NET_ADMIN" and "CAP_NET_ADMIN"; "ALL" for itself; nothing for what
// the kernel does not know.
[[nodiscard]] std::optional<std::string> capability_name(std::string_view text);

// All the kernel has, and those a container has when nothing is said; both in order.
[[nodiscard]] std::span<const std::string_view> all_capabilities();
[[nodiscard]] std::span<const std::string_view> default_capabilities();

// Its bit in the kernel's sets.
[[nodiscard]] std::optional<unsigned> capability_number(std::string_view name);

// True if a program with this capability can do nothing more to other containers or to the node.
[[nodiscard]] bool stays_inside(std::string_view capability);

// "SIGTERM", "TERM", "15" or "RTMIN+1"; 0 for what is none.
[[nodiscard]] int signal_number(std::string_view text);

// "nofile" and its like, in order.
[[nodiscard]] std::span<const std::string_view> ulimit_names();

// True for limits which, when raised, let a program take processor time before others.
[[nodiscard]] bool jumps_queues(std::string_view ulimit);

// True for switches that each container has for itself. All others belong to the whole node.
[[nodiscard]] bool is_own_sysctl(std::string_view name);

// A name or number as /etc/passwd and /etc/group have them; "USER" or "USER:GROUP" of such.
[[nodiscard]] bool is_group_name(std::string_view text);
[[nodiscard]] bool is_user(std::string_view text);

[[nodiscard]] bool is_host_name(std::string_view text);
inline constexpr const char* kHostNameRule =
    "letters, digits, '-' and '_', up to 64 in all, in dot-separated parts of 1 to 63 characters "
    "that do not begin with '-'";

// "/a/b": from the root, without "." and ".." and control characters, up to 4096 bytes.
[[nodiscard]] bool is_absolute_path(std::string_view text);

// Printable and without spaces; not empty.
[[nodiscard]] bool is_word(std::string_view text);

// "10.0.0.1" or "fe80::1".
[[nodiscard]] bool is_ip_address(std::string_view text);

// A folder in memory: "/scratch" or "/scratch:size=64m,mode=1777".
struct MemoryFolder {
    std::string path{};
    std::vector<std::string> options{};
};

// Nothing if the path is invalid or belongs to the runtime, or if an option is not among rw, ro,
// exec, noexec, nosuid, nodev, noatime, size=, nr_inodes=, mode=, uid= and gid=.
[[nodiscard]] std::optional<MemoryFolder> parse_memory_folder(std::string_view text);

}  // namespace shoal::job
