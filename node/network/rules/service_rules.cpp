#include "node/network/rules/service_rules.h"

#include "node/base/ascii.h"
#include "node/network/rules/probe_link.h"
#include "node/network/rules/rules.h"

#include <algorithm>
#include <utility>

namespace shoal::network {
namespace {

std::string to_text(const Target& target, const char* between) {
    return target.port == 0 ? to_string(target.address)
                            : to_string(target.address) + between + std::to_string(target.port);
}

// The expression that picks one target by chance for each connection.
std::string destination(const std::vector<Target>& targets) {
    if (targets.size() == 1) return to_text(targets.front(), ":");
    std::string out = "numgen random mod " + std::to_string(targets.size()) + " map { ";
    for (std::size_t i = 0; i < targets.size(); ++i) {
        out += (i == 0 ? "" : ", ") + std::to_string(i) + " : " + to_text(targets[i], " . ");
    }
    return out + " }";
}

// The targets of one rule, and the condition under which a connection takes that rule.
struct TargetGroup {
    std::string condition{};
    std::vector<Target> targets{};
};

// Canaries get a rule of their own, which their share of the connections takes.
std::vector<TargetGroup> groups_of(const std::vector<Target>& targets) {
    TargetGroup canaries;
    TargetGroup others;
    for (const Target& target : targets) {
        (target.is_canary() ? canaries : others).targets.push_back(target);
    }
    if (canaries.targets.empty() || others.targets.empty()) return {TargetGroup{{}, targets}};
    canaries.condition =
        " numgen random mod 100 < " + std::to_string(canaries.targets.front().canary_weight);
    return {std::move(canaries), std::move(others)};
}

using Lines = std::vector<std::string>;

std::string block(const std::string& head, const Lines& lines) {
    std::string out = "  " + head + " {\n";
    for (const std::string& line : lines) {
        out.append("    ").append(line).append("\n");
    }
    return out + "  }\n";
}

std::string set_block(const std::string& head, const std::string& type, const Lines& elements) {
    const auto all = join(elements, ", ");
    Lines lines{"type " + type};
    if (!all.empty()) lines.push_back("elements = { " + all + " }");
    return block(head, lines);
}

std::string address_set(const std::string& name, const std::set<Ipv4>& addresses) {
    Lines elements;
    for (const Ipv4 address : addresses) {
        elements.push_back(to_string(address));
    }
    return set_block("set " + name, "ipv4_addr", elements);
}

std::string project_set(std::size_t number) {
    return "project_" + std::to_string(number);
}

// Consecutive ports that one rule translates.
struct PortRun {
    Port first{};
    int count = 1;
    std::vector<Target> targets{};

    [[nodiscard]] std::string match() const {
        return std::string{to_string(first.first)} + " dport " + ports_text(first.second, count);
    }
};

// Returns the targets without their port if it is the same as `port` for all; else none.
std::vector<Target> unshifted(std::vector<Target> targets, int port) {
    for (Target& target : targets) {
        if (target.port != 0 && target.port != port) return {};
        target.port = 0;
    }
    return targets;
}

// Joins consecutive ports that lead to the same ports of the same replicas.
std::vector<PortRun> runs_of(const Translation& one, const std::set<Port>& everywhere) {
    std::vector<PortRun> out;
    for (const auto& [port, targets] : one.ports) {
        auto addresses = unshifted(targets, port.second);
        PortRun* run = out.empty() ? nullptr : &out.back();
        const bool continues = run != nullptr && !addresses.empty() &&
                               run->first.first == port.first &&
                               run->first.second + run->count == port.second &&
                               everywhere.contains(run->first) == everywhere.contains(port) &&
                               unshifted(run->targets, run->first.second) == addresses;
        if (continues) {
            ++run->count;
            run->targets = std::move(addresses);
        } else {
            out.push_back({port, 1, targets});
        }
    }
    return out;
}

std::string sets_text(const Routing& routing) {
    std::string out;
    std::set<Ipv4> in_projects;
    Lines itself;
    for (std::size_t number = 0; number < routing.projects.size(); ++number) {
        out += address_set(project_set(number), routing.projects[number]);
        for (const Ipv4 one : routing.projects[number]) {
            if (!routing.subnet.contains(one) || !in_projects.insert(one).second) continue;
            itself.push_back(to_string(one) + " . " + to_string(one));
        }
    }
    return out + address_set("in_projects", in_projects) +
           address_set("internal", routing.internal) + address_set("gateways", routing.gateways) +
           set_block("set itself", "ipv4_addr . ipv4_addr", itself);
}

// The ports of this host and those of other hosts have separate sets and chains.
struct PortSide {
    bool is_here = false;
    const char* suffix = "";
    const char* type = "";
    const char* key = "";
};

constexpr PortSide kPortsHere{true, "_here", "inet_proto . inet_service",
                              "meta l4proto . th dport"};
constexpr PortSide kPortsElsewhere{false, "", "ipv4_addr . inet_proto . inet_service",
                                   "ip daddr . meta l4proto . th dport"};

Lines port_elements(const HostPortSet& ports, const PortSide& side) {
    Lines out;
    for (const auto& [protocol, at] : ports) {
        if (at.address.is_any() != side.is_here) continue;
        std::string& element = out.emplace_back();
        if (!side.is_here) element.append(to_string(at.address)).append(" . ");
        element.append(to_string(protocol)).append(" . ").append(std::to_string(at.port));
    }
    return out;
}

// The chain sees the first packet that a container sends to a fallback port. It drops instead of
// refusing, so a sibling that is not known yet tries again.
std::string fallback_text(const Routing& routing, const PortSide& side) {
    const Isolation& isolation = routing.isolation;
    const std::string suffix = side.suffix;
    const std::string key = side.key;
    Lines rules{"ip saddr @allowed return"};
    std::string sets;  // They have names, so that a new replica changes no rule.
    for (std::size_t number = 0; number < isolation.siblings.size(); ++number) {
        std::set<Ipv4> callers = isolation.siblings[number].containers;
        std::erase_if(callers, [&](Ipv4 one) { return !routing.subnet.contains(one); });
        const Lines ports = port_elements(isolation.siblings[number].ports, side);
        if (callers.empty() || ports.empty()) continue;
        const auto name = std::to_string(number) + suffix;
        sets += address_set("callers_" + name, callers);
        sets += set_block("set ports_" + name, side.type, ports);
        std::string& rule = rules.emplace_back("ip saddr @callers_" + name);
        rule.append(" ").append(key).append(" @ports_").append(name).append(" return");
    }
    rules.emplace_back("drop");
    return sets +
           set_block("set closed" + suffix, side.type, port_elements(isolation.fallback, side)) +
           block("chain fallback" + suffix, rules);
}

// Other nodes guard the ports that claims list, at the advertised address. All else is closed here.
Lines from_members_chain(const Isolation& isolation) {
    Lines out{"ip saddr @tunnel_only drop", "meta l4proto . th dport @unlisted drop"};
    if (!isolation.advertised.is_any()) {
        out.push_back("ip daddr != " + to_string(isolation.advertised) + " drop");
    }
    return out;
}

std::string tunnelled_ports_text(const Routing& routing) {
    Lines elements;
    for (const auto& [port, container] : routing.tunnelled_ports) {
        elements.push_back(port_elements({port}, kPortsElsewhere).front() + " : " +
                           to_text(container, " . "));
    }
    return set_block("map tunnelled",
                     std::string{kPortsElsewhere.type} + " : ipv4_addr . inet_service", elements);
}

// Most clouds use a link-local address; the other two are those of Alibaba Cloud and Azure. Some
// also run their name server there. Replies to their health checks are not new connections.
std::string metadata_text(const Routing& routing) {
    if (!routing.metadata_readers) return block("chain metadata", {});
    return address_set("metadata_readers", *routing.metadata_readers) +
           block("chain metadata",
                 {"ip daddr { 100.100.100.200, 168.63.129.16, 169.254.0.0/16 } "
                  "meta l4proto { tcp, udp } th dport != 53 ip saddr != @metadata_readers "
                  "goto refuse"});
}

std::string isolation_text(const Routing& routing) {
    const Isolation& isolation = routing.isolation;
    return address_set("allowed", isolation.allowed) + address_set("members", isolation.members) +
           address_set("tunnel_only", isolation.tunnel_only) + tunnelled_ports_text(routing) +
           set_block("set unlisted", kPortsHere.type,
                     port_elements(isolation.unlisted, kPortsHere)) +
           fallback_text(routing, kPortsHere) + fallback_text(routing, kPortsElsewhere) +
           block("chain from_members", from_members_chain(isolation));
}

Lines service_chain(const Translation& one) {
    Lines out{"ip saddr != @" + project_set(one.project) + " return"};
    const auto translate = [&](const std::string& match, const std::vector<Target>& targets) {
        for (const TargetGroup& group : groups_of(targets)) {
            out.push_back(match);
            out.back()
                .append(group.condition)
                .append(" dnat ip to ")
                .append(destination(group.targets));
        }
    };
    for (const PortRun& run : runs_of(one, {})) {
        translate(run.match(), run.targets);
    }
    if (!one.any.empty()) {
        translate("meta l4proto { tcp, udp, icmp }", one.any);
    } else if (!one.ports.empty()) {
        // Without the tunnel, the node of a replica answers pings for it.
        const Ipv4 node = one.ports.begin()->second.front().address;
        out.push_back("meta l4proto icmp dnat ip to " + to_string(node));
    }
    return out;
}

std::string entrance_rule(std::string rule, const TargetGroup& group, const Routing& routing) {
    // The kernel lets nothing that comes from loopback leave by a link that is not ours.
    const Ipv4 first = group.targets.front().address;
    const bool direct = routing.subnet.contains(first) || is_within(routing.tunnelled, first);
    if (!direct) rule += " ip saddr != 127.0.0.0/8";
    return rule + group.condition + " ct mark set ct mark | " + std::to_string(kEnteredMark) +
           " dnat ip to " + destination(group.targets);
}

Lines entrance_chain(const Translation& all, const Routing& routing) {
    Lines out;
    for (const PortRun& run : runs_of(all, routing.everywhere)) {
        std::string match = run.match();
        if (!routing.everywhere.contains(run.first)) match += " ip daddr @known";
        for (const TargetGroup& group : groups_of(run.targets)) {
            out.push_back(entrance_rule(match, group, routing));
        }
    }
    return out;
}

// Only packets for this host are compared with the set. So the subnet matches an address as soon as
// a program such as keepalived adds it.
std::string known_set(const Routing& routing) {
    constexpr Ipv4 kLoopback{0x7f000001};
    const Subnet own = masked(routing.self, routing.self.is_loopback() ? 32 : routing.self_prefix);
    auto others = routing.floating;
    others.insert({routing.subnet.gateway(), kLoopback});
    Lines elements{to_string(own)};
    for (const Ipv4 address : others) {
        if (!own.contains(address)) elements.push_back(to_string(address));
    }
    return set_block("set known", "ipv4_addr; flags interval", elements);
}

std::string translations_text(const Routing& routing) {
    std::string out = known_set(routing);
    Lines ways;
    Lines entrances;
    for (const Translation& one : routing.translations) {
        if (one.address.is_any()) {
            entrances = entrance_chain(one, routing);
            continue;
        }
        std::string name = "to_" + to_string(one.address);
        std::ranges::replace(name, '.', '_');
        out += block("chain " + name, service_chain(one));
        ways.push_back(to_string(one.address) + " : goto " + name);
    }
    return out + set_block("map ways", "ipv4_addr : verdict", ways) +
           block("chain entrances", entrances);
}

// For the first packet of what a container begins, on its own host and again on the other one.
Lines who_reaches_whom(const Names& names, const Routing& routing) {
    const std::string links = '"' + names.links + '"';
    const std::string tunnel = '"' + names.tunnel + '"';
    const std::string services = to_string(routing.services);
    const std::string to_fallback_port =
        "ct status & dnat == 0 ip daddr . meta l4proto . th dport @closed ";
    Lines out{
        "jump metadata",
        // There is no replica, or the service is not for this container.
        "ip daddr " + services + " goto refuse", "oifname \"" + names.bridge + "\" goto refuse",
        "ct status dnat ct original ip daddr " + services + " accept",
        // Unlike a NAT chain, this one also sees datagram flows that began before the replica.
        to_fallback_port + "jump fallback", to_fallback_port + "ip daddr @tunnel_only goto refuse",
        // An answer that was not translated back would make the caller reset its connection.
        "oifname " + links + " ct state invalid drop"};
    for (std::size_t number = 0; number < routing.projects.size(); ++number) {
        out.push_back("ip saddr @" + project_set(number) + " ip daddr @" + project_set(number) +
                      " accept");
    }
    out.insert(
        out.end(),
        {"ip saddr @internal goto refuse",
         // The outside and published ports are for all others, and other hosts reach everybody.
         "oifname != " + links + " accept", "ct status dnat accept", "ip saddr @gateways accept",
         "ip saddr @allowed accept",
         // It may be a sibling that is not known yet: without an answer it tries again.
         "iifname " + tunnel + " drop", "oifname " + tunnel + " drop",
         "ip saddr != @in_projects ip daddr != @in_projects accept", "goto refuse"});
    return out;
}

std::string hooks_text(const Names& names, const Routing& routing) {
    const std::string ours = "iifname \"" + names.links + "\" ";
    const std::string mark = std::to_string(kEnteredMark);
    const std::string entered = "ct status dnat ct mark & " + mark + " != 0 ";
    const std::string enter = "fib daddr type local goto entrances";
    const std::string closed_here = "meta l4proto . th dport @closed_here fib daddr type local ";
    const std::string far_port = kPortsElsewhere.key;
    const std::string into_tunnel = "dnat ip to " + far_port + " map @tunnelled";
    // Before the chains of others, which might drop the packet without an answer.
    Lines forward{"type filter hook forward priority -10; policy accept",
                  entered + "meta mark set meta mark | " + mark};
    for (const Subnet& dead : routing.dead) {
        // A flow that is not answered yet is about to be forgotten: its caller tries again,
        // elsewhere.
        forward.push_back("ip daddr " + to_string(dead) + " ct status dnat ct state new drop");
        forward.push_back("ip daddr " + to_string(dead) + " goto refuse");
    }
    forward.insert(forward.end(), {"ct state established,related accept", ours + "goto begun"});
    return block("chain prerouting",
                 {"type nat hook prerouting priority -101; policy accept",
                  ours + "ip daddr vmap @ways", ours + closed_here + "jump fallback_here",
                  ours + far_port + " @closed jump fallback", ours + into_tunnel,
                  "ip saddr @members " + closed_here + "jump from_members", enter}) +
           block("chain output",
                 {"type nat hook output priority -101; policy accept", into_tunnel, enter}) +
           block("chain input", {"type filter hook input priority -10; policy accept",
                                 "ct state new ip saddr @internal goto refuse",
                                 ours + "ct state new jump metadata"}) +
           block("chain forward", forward) +
           block("chain postrouting",
                 {"type nat hook postrouting priority 99; policy accept",
                  // A container that reaches itself would drop a packet from its own address.
                  "ip saddr . ip daddr @itself snat to " + to_string(routing.subnet.gateway()),
                  entered + "oifname != \"" + names.links + "\" masquerade"});
}

// The last two chains reset the probes that all other chains have let pass. The probe of a shared
// port without a replica is not forwarded, and the input chains of others say nothing about it.
std::string probe_hooks_text(const Routing& routing) {
    if (routing.floating.empty()) return {};
    const auto chain = [](const std::string& name, const char* hook, const std::string& match) {
        return block("chain " + name,
                     {std::string{"type filter hook "} + hook + "; policy accept",
                      std::string{"iifname \""} + kProbeLink + "\" " + match + "goto refuse"});
    };
    return chain("probe_unused", "input priority -10000",
                 "tcp sport " + std::to_string(kProbeOfSharedPort) + " ") +
           chain("probe_input", "input priority 10000", "") +
           chain("probe_forward", "forward priority 10000", "");
}

}  // namespace

std::string services_text(const Names& names, const Routing& routing) {
    return "add table ip " + names.services + "\n" + delete_table_text(names.services) +
           "table ip " + names.services + " {\n" + sets_text(routing) + translations_text(routing) +
           isolation_text(routing) +
           block("chain refuse",
                 {"meta l4proto tcp reject with tcp reset", "reject with icmp port-unreachable"}) +
           metadata_text(routing) + block("chain begun", who_reaches_whom(names, routing)) +
           hooks_text(names, routing) + probe_hooks_text(routing) + "}\n";
}

}  // namespace shoal::network
