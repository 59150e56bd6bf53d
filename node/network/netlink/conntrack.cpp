#include "node/network/netlink/conntrack.h"

#include "node/base/ascii.h"
#include "node/network/netlink/files.h"
#include "node/network/netlink/links.h"

#include <algorithm>
#include <functional>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>
#include <optional>
#include <sys/socket.h>

namespace shoal::network {
namespace {

constexpr std::uint16_t kNew = NFNL_SUBSYS_CTNETLINK << 8U | IPCTNL_MSG_CT_NEW;
constexpr std::uint16_t kGet = NFNL_SUBSYS_CTNETLINK << 8U | IPCTNL_MSG_CT_GET;
constexpr std::uint16_t kDelete = NFNL_SUBSYS_CTNETLINK << 8U | IPCTNL_MSG_CT_DELETE;

// Which fields of a tuple a dump is limited to. The kernel's headers for programs leave them out.
constexpr std::uint32_t kBySource = 1U << 0U;
constexpr std::uint32_t kByProtocol = 1U << 3U;
constexpr std::uint32_t kByDestinationPort = 1U << 5U;

nfgenmsg ipv4() {
    return {AF_INET, NFNETLINK_V0, 0};
}

// The kernel selects, so that a host with a million flows is not read as a whole.
void limit(Message& message, std::uint32_t original, std::uint32_t reply) {
    message.nested(CTA_FILTER, [&](Message& filter) {
        filter.u32(CTA_FILTER_ORIG_FLAGS, original).u32(CTA_FILTER_REPLY_FLAGS, reply);
    });
}

// Where a flow was sent to at first.
Ipv4 destination_of(const Attributes& flow) {
    const auto ip = flow.nested(CTA_TUPLE_ORIG).nested(CTA_TUPLE_IP);
    return {ip.u32_network(CTA_IP_V4_DST).value_or(0)};
}

bool is_over(const Attributes& flow) {
    const auto tcp = flow.nested(CTA_PROTOINFO).nested(CTA_PROTOINFO_TCP);
    return tcp.u8(CTA_PROTOINFO_TCP_STATE).value_or(0) > TCP_CONNTRACK_ESTABLISHED;
}

Target end_of(const Attributes& tuple, std::uint16_t address, std::uint16_t port) {
    return {{tuple.nested(CTA_TUPLE_IP).u32_network(address).value_or(0)},
            tuple.nested(CTA_TUPLE_PROTO).u16_network(port).value_or(0)};
}

bool has_status(const Attributes& flow, std::uint32_t bit) {
    return (flow.u32_network(CTA_STATUS).value_or(0) & bit) != 0;
}

bool has_entered(const Attributes& flow) {
    return (flow.u32_network(CTA_MARK).value_or(0) & kEnteredMark) != 0;
}

// Nothing: it is neither TCP nor UDP.
std::optional<Flow> read_any_flow(const Attributes& flow) {
    const auto original = flow.nested(CTA_TUPLE_ORIG);
    const auto number = original.nested(CTA_TUPLE_PROTO).u8(CTA_PROTO_NUM).value_or(0);
    const auto protocol = static_cast<Protocol>(number);
    if (protocol != Protocol::Tcp && protocol != Protocol::Udp) return std::nullopt;
    return Flow{.id = flow.u32_network(CTA_ID).value_or(0),
                .from = end_of(original, CTA_IP_V4_SRC, CTA_PROTO_SRC_PORT),
                .to = end_of(original, CTA_IP_V4_DST, CTA_PROTO_DST_PORT),
                .answerer = {protocol, end_of(flow.nested(CTA_TUPLE_REPLY), CTA_IP_V4_SRC,
                                              CTA_PROTO_SRC_PORT)},
                .answered = has_status(flow, IPS_SEEN_REPLY),
                .entered = has_entered(flow)};
}

// Nothing, too, if it is over.
std::optional<Flow> read_flow(const Attributes& flow) {
    return is_over(flow) ? std::nullopt : read_any_flow(flow);
}

// Nothing, too, if it goes neither to a service nor to a shared port.
std::optional<Flow> read_flow(const Attributes& flow, const Subnet& services) {
    auto out = read_flow(flow);
    if (!out || !has_status(flow, IPS_DST_NAT)) return std::nullopt;
    return out->entered || services.contains(out->to.address) ? out : std::nullopt;
}

void put_tuple(Message& message, std::uint16_t type, const Target& from, const Target& to) {
    message.nested(type, [&](Message& tuple) {
        tuple.nested(CTA_TUPLE_IP, [&](Message& ip) {
            ip.u32_network(CTA_IP_V4_SRC, from.address.value);
            ip.u32_network(CTA_IP_V4_DST, to.address.value);
        });
        tuple.nested(CTA_TUPLE_PROTO, [&](Message& ports) {
            ports.u8(CTA_PROTO_NUM, static_cast<std::uint8_t>(Protocol::Tcp));
            ports.u16_network(CTA_PROTO_SRC_PORT, from.port)
                .u16_network(CTA_PROTO_DST_PORT, to.port);
        });
    });
}

void put_translation(Message& message, std::uint16_t type, const Target& to) {
    message.nested(type, [&](Message& nat) {
        nat.u32_network(CTA_NAT_V4_MINIP, to.address.value);
        nat.nested(CTA_NAT_PROTO,
                   [&](Message& port) { port.u16_network(CTA_PROTONAT_PORT_MIN, to.port); });
    });
}

// Tells the kernel of an established connection, whose server sees it come from `seen`.
Result<void> make_connection(Netlink& kernel, const Flow& flow, const Target& seen) {
    constexpr std::uint32_t kIdleSeconds = 5 * 24 * 3600;  // as the kernel has it
    Message made{kNew, NLM_F_CREATE | NLM_F_EXCL};
    made.fixed(ipv4()).u32_network(CTA_TIMEOUT, kIdleSeconds);
    put_tuple(made, CTA_TUPLE_ORIG, flow.from, flow.to);
    put_tuple(made, CTA_TUPLE_REPLY, flow.to, flow.from);
    put_translation(made, CTA_NAT_DST, flow.answerer.at);
    put_translation(made, CTA_NAT_SRC, seen);
    made.nested(CTA_PROTOINFO, [](Message& info) {
        info.nested(CTA_PROTOINFO_TCP, [](Message& tcp) {
            // Flags and their mask. The windows of both sides are not known any more.
            const std::string liberal(2, IP_CT_TCP_FLAG_BE_LIBERAL);
            tcp.u8(CTA_PROTOINFO_TCP_STATE, TCP_CONNTRACK_ESTABLISHED);
            tcp.bytes(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, liberal);
            tcp.bytes(CTA_PROTOINFO_TCP_FLAGS_REPLY, liberal);
        });
    });
    if (auto told = kernel.tell(made, "keeping a connection"); !told) return told;
    // In a message of its own: kernels differ in the status that they take for a new flow.
    Message answered{kNew, 0};
    answered.fixed(ipv4()).u32_network(CTA_STATUS, IPS_CONFIRMED | IPS_SEEN_REPLY | IPS_ASSURED);
    put_tuple(answered, CTA_TUPLE_ORIG, flow.from, flow.to);
    return kernel.tell(answered, "keeping a connection");
}

// Translated flows. Kernels before 5.18 overlook the choice and list them all.
Message translated(bool unanswered) {
    std::uint32_t asked = IPS_DST_NAT;
    if (unanswered) asked |= IPS_SEEN_REPLY;
    Message out{kGet, NLM_F_DUMP};
    out.fixed(ipv4()).u32_network(CTA_STATUS, IPS_DST_NAT).u32_network(CTA_STATUS_MASK, asked);
    return out;
}

Result<std::size_t> forget(const Message& selection,
                           const std::function<bool(const Attributes&)>& chosen) {
    auto kernel = Netlink::netfilter();
    if (!kernel) return fail(kernel.error());
    const auto flows = kernel->ask(selection, "listing flows");
    if (!flows) return fail(flows.error());
    std::size_t count = 0;
    for (const Reply& flow : *flows) {
        const auto attributes = attributes_after<nfgenmsg>(flow.payload);
        const auto tuple = attributes.find(CTA_TUPLE_ORIG);
        if (!tuple || !chosen(attributes)) continue;
        Message removal{kDelete, 0};
        removal.fixed(ipv4()).raw(CTA_TUPLE_ORIG | NLA_F_NESTED, *tuple);
        // The id makes sure that it is this flow and not one that took its place.
        for (const std::uint16_t also : {CTA_ZONE, CTA_ID}) {
            if (const auto value = attributes.find(also)) removal.raw(also, *value);
        }
        const auto removed = kernel->tell(removal, "deleting a flow");
        if (!removed && removed.error().code != Errc::NotFound) return fail(removed.error());
        ++count;
    }
    return count;
}

// Each dump visits all buckets of the kernel's table. That costs as much as reading a few thousand
// flows, so with fewer flows one complete dump is faster than two selective dumps.
bool has_few_flows() {
    constexpr std::uint32_t kFewFlows = 2000;
    const auto text = read_file("/proc/sys/net/netfilter/nf_conntrack_count").value_or("");
    const auto count = parse_number<std::uint32_t>(text.substr(0, text.find('\n')));
    return count && *count < kFewFlows;
}

// `direction` is CTA_TUPLE_ORIG or CTA_TUPLE_REPLY.
Ipv4 source_of(const Attributes& flow, std::uint16_t direction) {
    return end_of(flow.nested(direction), CTA_IP_V4_SRC, CTA_PROTO_SRC_PORT).address;
}

Result<std::size_t> forget_by_source(std::uint16_t direction, Ipv4 source) {
    Message selection{kGet, NLM_F_DUMP};
    selection.fixed(ipv4()).nested(direction, [&](Message& tuple) {
        tuple.nested(CTA_TUPLE_IP,
                     [&](Message& ip) { ip.u32_network(CTA_IP_V4_SRC, source.value); });
    });
    const bool is_reply = direction == CTA_TUPLE_REPLY;
    limit(selection, is_reply ? 0 : kBySource, is_reply ? kBySource : 0);
    return forget(selection,
                  [&](const Attributes& flow) { return source_of(flow, direction) == source; });
}

}  // namespace

Result<std::size_t> forget_flows_to(Ipv4 container) {
    return forget_by_source(CTA_TUPLE_REPLY, container);
}

Result<std::size_t> forget_flows_to_and_from(Ipv4 container) {
    if (has_few_flows()) {
        Message all{kGet, NLM_F_DUMP};
        return forget(all.fixed(ipv4()), [&](const Attributes& flow) {
            return source_of(flow, CTA_TUPLE_ORIG) == container ||
                   source_of(flow, CTA_TUPLE_REPLY) == container;
        });
    }
    const auto answered = forget_flows_to(container);
    const auto begun = forget_by_source(CTA_TUPLE_ORIG, container);
    if (!answered || !begun) return answered ? begun : answered;
    return *answered + *begun;
}

Result<std::size_t> forget_datagrams_within(const Subnet& services) {
    Message datagrams{kGet, NLM_F_DUMP};
    datagrams.fixed(ipv4()).nested(CTA_TUPLE_ORIG, [](Message& tuple) {
        tuple.nested(CTA_TUPLE_PROTO, [](Message& protocol) {
            protocol.u8(CTA_PROTO_NUM, static_cast<std::uint8_t>(Protocol::Udp));
        });
    });
    limit(datagrams, kByProtocol, 0);
    return forget(datagrams,
                  [&](const Attributes& flow) { return services.contains(destination_of(flow)); });
}

Result<std::vector<Flow>> forget_flows_within(const Subnet& services,
                                              const std::function<bool(const Flow&)>& chosen) {
    std::vector<Flow> out;
    const auto done = forget(translated(false), [&](const Attributes& attributes) {
        const auto flow = read_flow(attributes, services);
        if (!flow || !chosen(*flow)) return false;
        out.push_back(*flow);
        return true;
    });
    if (!done) return fail(done.error());
    return out;
}

Result<std::vector<Flow>> unanswered_within(const Subnet& services) {
    auto kernel = Netlink::netfilter();
    if (!kernel) return fail(kernel.error());
    const auto flows = kernel->ask(translated(true), "listing unanswered flows");
    if (!flows) return fail(flows.error());
    std::vector<Flow> out;
    for (const Reply& reply : *flows) {
        const auto flow = read_flow(attributes_after<nfgenmsg>(reply.payload), services);
        if (flow && !flow->answered) out.push_back(*flow);
    }
    return out;
}

Result<std::size_t> forget_datagrams_to(const Publication& port) {
    if (port.protocol != Protocol::Udp) return std::size_t{0};
    const auto local =
        Netlink::routing().and_then([](Netlink kernel) { return addresses(kernel); });
    if (!local) return fail(local.error());
    Message began{kGet, NLM_F_DUMP};
    began.fixed(ipv4()).nested(CTA_TUPLE_ORIG, [&](Message& tuple) {
        tuple.nested(CTA_TUPLE_PROTO, [&](Message& protocol) {
            protocol.u8(CTA_PROTO_NUM, static_cast<std::uint8_t>(port.protocol));
            if (port.count == 1) protocol.u16_network(CTA_PROTO_DST_PORT, port.host_port);
        });
    });
    limit(began, port.count == 1 ? kByProtocol | kByDestinationPort : kByProtocol, 0);
    return forget(began, [&](const Attributes& flow) {
        if (has_entered(flow)) return false;  // It is translated, and ends with its replica.
        const auto to = end_of(flow.nested(CTA_TUPLE_ORIG), CTA_IP_V4_DST, CTA_PROTO_DST_PORT);
        if (to.port < port.host_port || to.port > port.last_host_port()) return false;
        const Ipv4 destination = to.address;
        return port.host.is_any() ? std::ranges::count(*local, destination, &Address::address) > 0
                                  : destination == port.host;
    });
}

Result<std::vector<Flow>> forget_flows_of(const std::vector<Subnet>& subnets) {
    return forget_flows([&](const Flow& flow) {
        return is_within(subnets, flow.answerer.at.address) ||
               is_within(subnets, flow.from.address);
    });
}

Result<std::vector<Flow>> forget_flows(const std::function<bool(const Flow&)>& chosen) {
    std::vector<Flow> out;
    Message all{kGet, NLM_F_DUMP};
    const auto done = forget(all.fixed(ipv4()), [&](const Attributes& attributes) {
        const auto flow = read_flow(attributes);
        if (!flow || !chosen(*flow)) return false;
        out.push_back(*flow);
        return true;
    });
    if (!done) return fail(done.error());
    return out;
}

Result<std::vector<Flow>> established_connections() {
    auto kernel = Netlink::netfilter();
    if (!kernel) return fail(kernel.error());
    Message all{kGet, NLM_F_DUMP};
    const auto flows = kernel->ask(all.fixed(ipv4()), "listing connections");
    if (!flows) return fail(flows.error());
    std::vector<Flow> out;
    for (const Reply& reply : *flows) {
        const auto flow = read_flow(attributes_after<nfgenmsg>(reply.payload));
        if (flow && flow->answered && flow->answerer.protocol == Protocol::Tcp)
            out.push_back(*flow);
    }
    return out;
}

Result<void> untie_from_bridge(const Subnet& subnet) {
    auto kernel = Netlink::netfilter();
    if (!kernel) return fail(kernel.error());
    std::vector<std::pair<Flow, Target>> tied;
    const auto done = forget(translated(false), [&](const Attributes& attributes) {
        const auto flow = read_flow(attributes);
        const auto seen =
            end_of(attributes.nested(CTA_TUPLE_REPLY), CTA_IP_V4_DST, CTA_PROTO_DST_PORT);
        if (!flow || !has_status(attributes, IPS_SRC_NAT) || seen.address != subnet.gateway()) {
            return false;
        }
        if (flow->answered && flow->answerer.protocol == Protocol::Tcp)
            tied.emplace_back(*flow, seen);
        return true;
    });
    Result<void> out = done.transform([](std::size_t /*count*/) {});
    for (const auto& [flow, seen] : tied) {
        if (auto made = make_connection(*kernel, flow, seen); !made) out = made;
    }
    return out;
}

}  // namespace shoal::network
