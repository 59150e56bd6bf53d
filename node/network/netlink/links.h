// Links and addresses of one network namespace, by rtnetlink.
//
// Indexes are those of the namespace the socket belongs to. Every call is one question to the
// kernel; none keeps anything.
#pragma once

#include "node/network/netlink/netlink.h"
#include "node/network/rules/ipv4.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::network {

struct Link {
    int index = 0;
    std::string name{};
    std::string kind{};  // "bridge", "veth"; empty: hardware
    bool up = false;
    unsigned mtu = 0;  // bytes
    int master = 0;    // index of the bridge it is a port of; 0: none
    bool has_carrier = false;
    std::uint64_t mac = 0;  // 0: it is not an Ethernet link with ARP
};

[[nodiscard]] Result<std::vector<Link>> links(Netlink& kernel);
// Nothing: there is none of that name.
[[nodiscard]] Result<std::optional<Link>> find_link(Netlink& kernel, const std::string& name);

// Down at first, with a hardware address of its own that stays when ports come and go. Its MTU
// follows its ports until it is set: one given here would be lost with the last of them.
[[nodiscard]] Result<void> make_bridge(Netlink& kernel, const std::string& name,
                                       const std::string& hardware);

struct VethPlan {
    std::string name{};      // of the host's end; both are down at first
    std::string peer{};      // of the container's end, made directly in its namespace
    int peer_namespace = 0;  // an open descriptor
    std::string peer_hardware{};
    unsigned mtu = 0;
    std::string hardware{};  // of the host's end; empty: any
};

// Conflict: the name is taken.
[[nodiscard]] Result<void> make_veth(Netlink& kernel, const VethPlan& plan);

// Fails where the kernel has no WireGuard.
[[nodiscard]] Result<void> make_wireguard(Netlink& kernel, const std::string& name);

[[nodiscard]] Result<void> set_up(Netlink& kernel, int index);
[[nodiscard]] Result<void> set_mtu(Netlink& kernel, int index, unsigned mtu);
// Sets it up, with a remark for `ip link`.
[[nodiscard]] Result<void> set_up_as(Netlink& kernel, int index, const std::string& hardware,
                                     const std::string& remark);
[[nodiscard]] Result<void> take_off_bridge(Netlink& kernel, int index);
// Gone already: fine. Takes some 20 ms: the kernel waits until nobody uses it any more.
[[nodiscard]] Result<void> remove_link(Netlink& kernel, const std::string& name);

struct Address {
    int link = 0;
    Ipv4 address{};
    unsigned prefix = 0;
    bool is_floating = false;  // set_floating_address() has added it

    friend bool operator==(const Address&, const Address&) = default;
};

[[nodiscard]] Result<std::vector<Address>> addresses(Netlink& kernel);
// Has it already: fine.
[[nodiscard]] Result<void> add_address(Netlink& kernel, const Address& address);
// Adds or renews the address as a /32 for that many seconds, or for good if they are zero.
[[nodiscard]] Result<void> set_floating_address(Netlink& kernel, const Link& link, Ipv4 address,
                                                std::uint32_t seconds);
[[nodiscard]] Result<void> remove_address(Netlink& kernel, const Address& address);

}  // namespace shoal::network
