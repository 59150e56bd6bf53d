#include "node/network/netlink/routes.h"

#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

namespace shoal::network {
namespace {

// Says who made a route, for `ip route show proto 115`.
constexpr std::uint8_t kMadeByShoal = 115;

rtmsg main_table(std::uint8_t scope, std::uint8_t type) {
    rtmsg info{};
    info.rtm_family = AF_INET;
    info.rtm_table = RT_TABLE_MAIN;
    info.rtm_scope = scope;
    info.rtm_type = type;
    return info;
}

Message with_route(Message message, rtmsg info, const Route& route) {
    info.rtm_dst_len = static_cast<std::uint8_t>(route.destination.prefix);
    message.fixed(info).u32_network(RTA_DST, route.destination.base.value);
    message.u32(RTA_PRIORITY, route.metric);
    if (route.link != 0) message.u32(RTA_OIF, static_cast<std::uint32_t>(route.link));
    if (!route.source.is_any()) message.u32_network(RTA_PREFSRC, route.source.value);
    return message;
}

}  // namespace

Result<std::vector<Route>> routes(Netlink& kernel) {
    rtmsg family{};
    family.rtm_family = AF_INET;
    Message question{RTM_GETROUTE, NLM_F_DUMP};
    const auto replies = kernel.ask(question.fixed(family), "listing routes");
    if (!replies) return fail(replies.error());
    std::vector<Route> out;
    for (const Reply& reply : *replies) {
        const auto info = read_fixed<rtmsg>(reply.payload);
        if (reply.type != RTM_NEWROUTE || info.rtm_family != AF_INET) continue;
        if ((info.rtm_flags & RTM_F_CLONED) != 0) continue;  // what was learnt of one path's MTU
        const auto attributes = attributes_after<rtmsg>(reply.payload);
        const Ipv4 destination{attributes.u32_network(RTA_DST).value_or(0)};
        out.push_back({masked(destination, info.rtm_dst_len),
                       static_cast<int>(attributes.u32(RTA_OIF).value_or(0)),
                       attributes.u32(RTA_PRIORITY).value_or(0),
                       {attributes.u32_network(RTA_PREFSRC).value_or(0)}});
    }
    return out;
}

Result<bool> add_route(Netlink& kernel, const Route& route) {
    rtmsg info = route.link == 0 ? main_table(RT_SCOPE_UNIVERSE, RTN_UNREACHABLE)
                                 : main_table(RT_SCOPE_LINK, RTN_UNICAST);
    info.rtm_protocol = kMadeByShoal;
    const auto added =
        kernel.tell(with_route({RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL}, info, route),
                    "adding the route to " + to_string(route.destination));
    if (!added && added.error().code != Errc::Conflict) return fail(added.error());
    return added.has_value();
}

Result<void> remove_route(Netlink& kernel, const Route& route) {
    return kernel.tell(
        with_route({RTM_DELROUTE, 0}, main_table(RT_SCOPE_NOWHERE, RTN_UNSPEC), route),
        "removing the route to " + to_string(route.destination));
}

Result<void> add_default_route(Netlink& kernel, Ipv4 gateway) {
    rtmsg info = main_table(RT_SCOPE_UNIVERSE, RTN_UNICAST);
    info.rtm_protocol = RTPROT_STATIC;
    Message message{RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE};
    message.fixed(info).u32_network(RTA_GATEWAY, gateway.value);
    return kernel.tell(message, "adding the default route");
}

Result<void> add_route_with_mtu(Netlink& kernel, const Subnet& destination, Ipv4 gateway,
                                unsigned mtu) {
    rtmsg info = main_table(RT_SCOPE_UNIVERSE, RTN_UNICAST);
    info.rtm_protocol = RTPROT_STATIC;
    auto message = with_route({RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE}, info, {destination});
    message.u32_network(RTA_GATEWAY, gateway.value).nested(RTA_METRICS, [&](Message& metrics) {
        metrics.u32(RTAX_MTU, mtu);
    });
    return kernel.tell(message, "adding the route to " + to_string(destination));
}

Result<void> set_neighbour(Netlink& kernel, int link, Ipv4 address, const std::string& hardware) {
    ndmsg info{};
    info.ndm_family = AF_INET;
    info.ndm_ifindex = link;
    info.ndm_state = NUD_PERMANENT;
    Message message{RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE};
    message.fixed(info).u32_network(NDA_DST, address.value).bytes(NDA_LLADDR, hardware);
    return kernel.tell(message, "adding the neighbour " + to_string(address));
}

}  // namespace shoal::network
