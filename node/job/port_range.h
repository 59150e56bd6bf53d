// Port ranges. One PortWish stands for consecutive ports of a container, which consecutive ports of
// the host lead to.
#pragma once

#include "node/job/spec.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::job {

// Consecutive ports of one protocol. Both ends are included.
struct PortSpan {
    Protocol protocol = Protocol::Tcp;
    std::uint16_t first = 0;
    std::uint16_t last = 0;
    friend auto operator<=>(const PortSpan&, const PortSpan&) = default;

    [[nodiscard]] std::uint32_t size() const { return std::uint32_t{last} - first + 1U; }

    [[nodiscard]] bool overlaps(const PortSpan& other) const {
        return protocol == other.protocol && first <= other.last && other.first <= last;
    }
};

// Returns `count` ports from `first` on. The span has at least one port, and ends at 65535.
[[nodiscard]] PortSpan span_of(Protocol protocol, std::uint16_t first, std::uint32_t count = 1);

// Returns the host ports of a wish, if they begin at `first`.
[[nodiscard]] PortSpan span_at(std::uint16_t first, const PortWish& wish);

// "80" or "10000-20000"
[[nodiscard]] std::string numbers_of(const PortSpan& span);

[[nodiscard]] std::uint32_t port_count(const PortWish& wish);

[[nodiscard]] inline bool is_range(const PortWish& wish) {
    return port_count(wish) > 1;
}

// A large range gets nothing that costs a resource for each port. Replicas do not share it, and
// siblings on other nodes reach it through the tunnel only.
[[nodiscard]] inline bool is_large_range(const PortWish& wish) {
    return port_count(wish) > kPortsMax;
}

[[nodiscard]] inline bool needs_host_port(const PortWish& wish) {
    return wish.reach == PortReach::Published || !is_large_range(wish);
}

// True if the job names the host ports, so that the node has no choice.
[[nodiscard]] inline bool names_host_port(const PortWish& wish) {
    return wish.host_port != 0 && wish.host_port_last == 0;
}

// True if the node takes the replica's host ports from its pool.
[[nodiscard]] inline bool uses_port_pool(const PortWish& wish) {
    return needs_host_port(wish) && (wish.host_port == 0 || wish.shared);
}

// The most ports that a job may have outside of large ranges.
inline constexpr std::size_t kListedPortsMax = 4096;

// Returns `count` ports of a range, without the first `offset` ones.
[[nodiscard]] PortWish part_of_range(PortWish wish, std::uint32_t offset, std::uint32_t count);

// True if both name a host port that only one can have.
[[nodiscard]] bool want_same_host_port(const PortWish& a, const PortWish& b);

// Replaces each range by single ports. Returns false and changes
// nothing if there would be more than kPortsMax.
bool expand_port_ranges(std::vector<PortWish>& ports);
bool expand_port_ranges(Spec& spec);

// True if both lists name the same ports, as ranges or one by one.
[[nodiscard]] bool are_same_ports(std::vector<PortWish> a, std::vector<PortWish> b);

// Takes the ports of `before` if they are the same, so that another notation replaces no container.
void keep_port_notation(Spec& spec, const Spec& before);

[[nodiscard]] Result<void> validate_port_ranges(const Template& container);

}  // namespace shoal::job
