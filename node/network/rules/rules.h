// The text given to `nft -f -`: one table per node, and accept rules in tables of others.
//
// The table translates published ports, hides container addresses from the outside, and keeps the
// host's loopback to itself: route_localnet on our links is what lets 127.0.0.1:PORT of the host
// be translated at all, and the first rule takes back what that opens. Every rule carries a comment
// that says what it is for; the comments are also how a check recognises that all rules are there.
//
// Nothing here runs anything. Each text is one transaction: the kernel takes all of it or nothing.
#pragma once

#include "node/network/rules/names.h"
#include "node/network/rules/publication.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::network {

// The maps: ports of one host address, ports of all of them, and ports for members alone.
inline constexpr const char* kMapOfOne = "published_at";
inline constexpr const char* kMapOfAll = "published";
inline constexpr const char* kMapForMembers = "exposed";

// Addresses of the nodes of the cluster, which the last map is for.
inline constexpr const char* kMembers = "members";

[[nodiscard]] const char* map_of(const Publication& port);

// What the rules are made for.
struct Premises {
    Subnet subnet{};
    std::uint16_t agent_port = 0;  // where agents listen for one another, on all nodes
    Subnet services{};
};

// chain -> comments of its rules, in order.
using Comments = std::map<std::string, std::vector<std::string>>;
[[nodiscard]] Comments expected_comments(const std::vector<Mapping>& mappings = {});

// The whole table, in place of whatever was there under its name.
[[nodiscard]] std::string table_text(const Names& names, const Premises& premises,
                                     const std::vector<Mapping>& mappings,
                                     const std::vector<Ipv4>& members);

// The text that replaces the set of members.
[[nodiscard]] std::string members_text(const Names& names, const std::vector<Ipv4>& members);

// These two are for single ports. A range is a rule, which only table_text() writes.
[[nodiscard]] std::string add_text(const Names& names, const std::vector<Mapping>& mappings);
// Fails as a whole if one of them is not there.
[[nodiscard]] std::string delete_text(const Names& names, const std::vector<Mapping>& mappings);

// A verdict "drop" anywhere ends a packet, whatever other tables accept. Docker and ufw set such a
// policy in this table, so the accepting must happen there.
struct ForeignChain {
    std::string name{};  // of table `ip filter`

    friend auto operator<=>(const ForeignChain&, const ForeignChain&) = default;
};

// What must stand in a foreign chain: packets from and to our links, and those that a shared port
// sends on to another host, are accepted there. (What may reach a container at all is decided in
// our own table.) Spelt the way iptables would, which goes on listing and editing its chain.
inline constexpr std::size_t kAcceptRules = 3;
[[nodiscard]] std::string accept_text(const Names& names, const ForeignChain& chain);

// The policy of `ip filter FORWARD`, which is made where it is missing, as iptables would.
[[nodiscard]] std::string policy_text(bool drop);

[[nodiscard]] std::string delete_rules_text(const ForeignChain& chain,
                                            const std::vector<std::uint64_t>& handles);

[[nodiscard]] std::string delete_table_text(const std::string& table);

}  // namespace shoal::network
