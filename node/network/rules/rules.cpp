#include "node/network/rules/rules.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace shoal::network {
namespace {

struct Chain {
    std::string_view name;
    std::string_view hook;
};

// Priorities as numbers: the names for them depend on the hook and the version of nft.
constexpr std::array<Chain, 6> kChains{{
    {"prerouting_raw", "type filter hook prerouting priority -300"},
    {"prerouting", "type nat hook prerouting priority -100"},
    {"output", "type nat hook output priority -100"},
    {"input", "type filter hook input priority 0"},
    {"forward", "type filter hook forward priority 0"},
    {"postrouting", "type nat hook postrouting priority 100"},
}};

// Words in capitals are filled in; PORT is the agents'. Which container reaches which is decided in
// the table of services.
struct Rule {
    std::string_view chain;
    std::string_view text;
    std::string_view comment;
};

constexpr std::array<Rule, 22> kRules{{
    {"prerouting_raw", "iifname != \"lo\" ip daddr 127.0.0.0/8 counter drop",
     "loopback of the host is the host's alone"},
    // Unlike rp_filter, no setting of the host weakens it.
    {"prerouting_raw", "iifname LINKS fib saddr . iif oif missing counter drop",
     "a container speaks with its own address"},
    {"prerouting", "dnat ip to ip daddr . meta l4proto . th dport map @published_at",
     "ports published at one address"},
    {"prerouting", "fib daddr type local dnat ip to meta l4proto . th dport map @published",
     "ports published at every address"},
    // Only members get through. To others nobody listens on this port.
    {"prerouting",
     "ip saddr @members fib daddr type local dnat ip to meta l4proto . th dport map @exposed",
     "ports for the other nodes"},
    {"prerouting",
     "iifname LINKS ip saddr SUBNET fib daddr type local "
     "dnat ip to meta l4proto . th dport map @exposed",
     "and, as from these, for containers"},
    {"output", "dnat ip to ip daddr . meta l4proto . th dport map @published_at",
     "ports published at one address"},
    {"output", "fib daddr type local dnat ip to meta l4proto . th dport map @published",
     "ports published at every address"},
    {"output", "fib daddr type local dnat ip to meta l4proto . th dport map @exposed",
     "ports for the other nodes: for this one, too"},
    {"input", "iifname LINKS meta l4proto { tcp, udp } th dport PORT counter reject",
     "the agent is for other agents"},
    {"input", "iifname TUNNEL ct state new meta l4proto != icmp counter reject",
     "the tunnel is no way around the firewall of this host"},
    {"forward",
     "iifname LINKS ip daddr @members meta l4proto { tcp, udp } th dport PORT counter reject",
     "agents of other nodes are for agents, too"},
    {"forward", "oifname TUNNEL tcp flags syn tcp option maxseg size set rt mtu",
     "TCP fits into the tunnel"},
    {"forward",
     "iifname TUNNEL ip daddr != SUBNET ct state != { established, related } counter drop",
     "the tunnel leads to containers alone"},
    {"forward", "iifname LINKS accept", "containers may speak"},
    {"forward", "oifname LINKS ct state established,related accept", "and be answered"},
    {"forward", "oifname LINKS ct status dnat accept", "published ports"},
    {"forward", "oifname LINKS counter drop", "what is not published is not reachable"},
    {"postrouting", "ip saddr 127.0.0.0/8 oifname LINKS snat to GATEWAY",
     "the host to its own published ports"},
    {"postrouting", "ip saddr != SUBNET oifname TUNNEL snat to GATEWAY",
     "the other end takes addresses of this subnet alone"},
    {"postrouting",
     "ip saddr SUBNET oifname LINKS ct status dnat ct original ip daddr != SERVICES snat to "
     "GATEWAY",
     "a container to a published port, its own included"},
    {"postrouting", "ip saddr SUBNET oifname != LINKS masquerade", "containers to the outside"},
}};

// The table has these rules, and the two chains that they name, only while a range is published.
constexpr std::array<Rule, 5> kRangeRules{{
    {"prerouting", "jump published_ranges", "published port ranges"},
    {"prerouting", "ip saddr @members jump exposed_ranges", "port ranges for the other nodes"},
    {"prerouting", "iifname LINKS ip saddr SUBNET jump exposed_ranges",
     "and, as from these, for containers"},
    {"output", "jump published_ranges", "published port ranges"},
    {"output", "jump exposed_ranges", "port ranges for the other nodes: for this one, too"},
}};

// Sorted, so that a check expects the rules in the order in which they were written.
std::vector<Mapping> ranges_of(std::vector<Mapping> mappings) {
    std::erase_if(mappings, [](const Mapping& one) { return one.port.count == 1; });
    std::ranges::sort(mappings);
    return mappings;
}

std::vector<Rule> fixed_rules(bool with_ranges) {
    std::vector<Rule> out{kRules.begin(), kRules.end()};
    if (with_ranges) out.insert(out.end(), kRangeRules.begin(), kRangeRules.end());
    return out;
}

std::string chain_of_range(const Publication& port) {
    return port.members_only ? "exposed_ranges" : "published_ranges";
}

// nft cannot add to a port number, so the rule of a shifted range looks each port up.
std::string range_rule(const Mapping& range) {
    const Publication& port = range.port;
    const std::string dport = std::string{to_string(port.protocol)} + " dport ";
    const bool anywhere = port.host.is_any() || port.members_only;
    std::string out = dport + ports_text(port.host_port, port.count) +
                      (anywhere ? " fib daddr type local" : " ip daddr " + to_string(port.host)) +
                      " dnat ip to " + to_string(range.container);
    if (port.host_port == port.container_port) return out;
    out += " : " + dport + "map { ";
    for (int offset = 0; offset < port.count; ++offset) {
        out.append(offset == 0 ? "" : ", ").append(std::to_string(port.host_port + offset));
        out.append(" : ").append(std::to_string(port.container_port + offset));
    }
    return out + " }";
}

std::string range_chains_text(const std::vector<Mapping>& ranges) {
    std::string out;
    if (ranges.empty()) return out;
    for (const bool members_only : {false, true}) {
        out += "  chain " + chain_of_range({.members_only = members_only}) + " {\n";
        for (const Mapping& range : ranges) {
            if (range.port.members_only != members_only) continue;
            out.append("    ").append(range_rule(range));
            out.append(" comment \"").append(to_string(range)).append("\"\n");
        }
        out += "  }\n";
    }
    return out;
}

std::string filled(std::string_view text, const Names& names, const Premises& premises) {
    std::string out{text};
    const auto fill = [&](std::string_view word, const std::string& value) {
        for (auto at = out.find(word); at != std::string::npos; at = out.find(word, at)) {
            out.replace(at, word.size(), value);
            at += value.size();
        }
    };
    fill("LINKS", '"' + names.links + '"');
    fill("TUNNEL", '"' + names.tunnel + '"');
    fill("GATEWAY", to_string(premises.subnet.gateway()));
    fill("SERVICES", to_string(premises.services));
    fill("SUBNET", to_string(premises.subnet));
    fill("PORT", std::to_string(premises.agent_port));
    return out;
}

std::string key_of(const Publication& port) {
    const std::string key =
        std::string{to_string(port.protocol)} + " . " + std::to_string(port.host_port);
    return port.host.is_any() || port.members_only ? key : to_string(port.host) + " . " + key;
}

std::string elements_of(const char* map, const std::vector<Mapping>& mappings, bool with_values) {
    std::string out;
    for (const Mapping& mapping : mappings) {
        if (mapping.port.count > 1 || std::string_view{map} != map_of(mapping.port)) continue;
        out += (out.empty() ? "" : ", ") + key_of(mapping.port);
        if (with_values) {
            out += " : " + to_string(mapping.container) + " . " +
                   std::to_string(mapping.port.container_port);
        }
    }
    return out;
}

std::string elements_text(const std::string& verb, const Names& names,
                          const std::vector<Mapping>& mappings, bool with_values) {
    std::string out;
    for (const char* map : {kMapOfOne, kMapOfAll, kMapForMembers}) {
        const std::string elements = elements_of(map, mappings, with_values);
        if (elements.empty()) continue;
        out.append(verb).append(" element ip ").append(names.table).append(" ").append(map);
        out.append(" { ").append(elements).append(" }\n");
    }
    return out;
}

std::string joined(const std::vector<Ipv4>& addresses) {
    std::string out;
    for (const Ipv4 address : addresses)
        out += (out.empty() ? "" : ", ") + to_string(address);
    return out;
}

std::string map_text(const char* map, const std::string& key,
                     const std::vector<Mapping>& mappings) {
    const std::string elements = elements_of(map, mappings, true);
    return std::string{"  map "} + map + " {\n    type " + key + " : ipv4_addr . inet_service\n" +
           (elements.empty() ? "" : "    elements = { " + elements + " }\n") + "  }\n";
}

}  // namespace

const char* map_of(const Publication& port) {
    if (port.members_only) return kMapForMembers;
    return port.host.is_any() ? kMapOfAll : kMapOfOne;
}

Comments expected_comments(const std::vector<Mapping>& mappings) {
    const auto ranges = ranges_of(mappings);
    Comments out;
    for (const Rule& rule : fixed_rules(!ranges.empty()))
        out[std::string{rule.chain}].emplace_back(rule.comment);
    for (const Mapping& range : ranges)
        out[chain_of_range(range.port)].push_back(to_string(range));
    return out;
}

std::string table_text(const Names& names, const Premises& premises,
                       const std::vector<Mapping>& mappings, const std::vector<Ipv4>& members) {
    // Deleting what may not exist fails; adding first makes sure that it does.
    std::string out = "add table ip " + names.table + "\n" + delete_table_text(names.table) +
                      "table ip " + names.table + " {\n";
    out += std::string{"  set "} + kMembers + " {\n    type ipv4_addr\n" +
           (members.empty() ? "" : "    elements = { " + joined(members) + " }\n") + "  }\n";
    out += map_text(kMapOfOne, "ipv4_addr . inet_proto . inet_service", mappings);
    for (const char* map : {kMapOfAll, kMapForMembers})
        out += map_text(map, "inet_proto . inet_service", mappings);
    const auto ranges = ranges_of(mappings);
    const auto rules = fixed_rules(!ranges.empty());
    out += range_chains_text(ranges);
    for (const Chain& chain : kChains) {
        out += "  chain " + std::string{chain.name} + " {\n    " + std::string{chain.hook} +
               "; policy accept\n";
        for (const Rule& rule : rules) {
            if (rule.chain != chain.name) continue;
            out += "    " + filled(rule.text, names, premises) + " comment \"" +
                   std::string{rule.comment} + "\"\n";
        }
        out += "  }\n";
    }
    return out + "}\n";
}

std::string members_text(const Names& names, const std::vector<Ipv4>& members) {
    const std::string set = "ip " + names.table + " " + kMembers;
    std::string out = "flush set " + set + "\n";
    if (!members.empty()) out += "add element " + set + " { " + joined(members) + " }\n";
    return out;
}

std::string add_text(const Names& names, const std::vector<Mapping>& mappings) {
    return elements_text("add", names, mappings, true);
}

std::string delete_text(const Names& names, const std::vector<Mapping>& mappings) {
    return elements_text("delete", names, mappings, false);
}

std::string accept_text(const Names& names, const ForeignChain& chain) {
    std::string out;
    const std::string mark = std::to_string(kEnteredMark);
    const std::array<std::string, kAcceptRules> matches{"meta mark & " + mark + " == " + mark,
                                                        "oifname \"" + names.links + '"',
                                                        "iifname \"" + names.links + '"'};
    for (const std::string& match : matches) {
        out += "insert rule ip filter " + chain.name + " " + match + " counter accept comment \"" +
               names.tag + "\"\n";
    }
    return out;
}

std::string policy_text(bool drop) {
    return std::string{
               "add table ip filter\nadd chain ip filter FORWARD { type filter hook forward "
               "priority 0; policy "} +
           (drop ? "drop" : "accept") + "; }\n";
}

std::string delete_rules_text(const ForeignChain& chain,
                              const std::vector<std::uint64_t>& handles) {
    std::string out;
    for (const std::uint64_t handle : handles) {
        out += "delete rule ip filter " + chain.name + " handle " + std::to_string(handle) + "\n";
    }
    return out;
}

std::string delete_table_text(const std::string& table) {
    return "delete table ip " + table + "\n";
}

}  // namespace shoal::network
