#include "node/network/netlink/links.h"

#include "node/os/floating_label.h"

#include <linux/if.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if_arp.h>
#include <sys/socket.h>

namespace shoal::network {
namespace {

constexpr std::uint16_t kCreate = NLM_F_CREATE | NLM_F_EXCL;

// Indexes are signed in messages and unsigned in attributes.
std::uint32_t unsigned_of(int index) {
    return static_cast<std::uint32_t>(index);
}

ifinfomsg with_flag_up(int index) {
    ifinfomsg info{};
    info.ifi_index = index;
    info.ifi_flags = IFF_UP;
    info.ifi_change = IFF_UP;
    return info;
}

ifinfomsg without_flags(int index) {
    ifinfomsg info{};
    info.ifi_index = index;
    return info;
}

Link link_of(ByteView payload) {
    const auto info = read_fixed<ifinfomsg>(payload);
    const auto attributes = attributes_after<ifinfomsg>(payload);
    Link out;
    out.index = info.ifi_index;
    out.name = attributes.text(IFLA_IFNAME);
    out.kind = attributes.nested(IFLA_LINKINFO).text(IFLA_INFO_KIND);
    out.up = (info.ifi_flags & IFF_UP) != 0;
    out.mtu = attributes.u32(IFLA_MTU).value_or(0);
    out.master = static_cast<int>(attributes.u32(IFLA_MASTER).value_or(0));
    out.has_carrier = (info.ifi_flags & IFF_LOWER_UP) != 0;
    if (info.ifi_type != ARPHRD_ETHER || (info.ifi_flags & IFF_NOARP) != 0) return out;
    const ByteView hardware_address = attributes.find(IFLA_ADDRESS).value_or(ByteView{});
    for (const std::uint8_t byte : hardware_address) {
        out.mac = out.mac << 8U | byte;
    }
    return out;
}

Message address_message(std::uint16_t type, std::uint16_t flags, const Address& address) {
    ifaddrmsg info{};
    info.ifa_family = AF_INET;
    info.ifa_prefixlen = static_cast<std::uint8_t>(address.prefix);
    info.ifa_index = unsigned_of(address.link);
    Message message{type, flags};
    message.fixed(info)
        .u32_network(IFA_LOCAL, address.address.value)
        .u32_network(IFA_ADDRESS, address.address.value);
    if (type == RTM_NEWADDR && address.prefix < 31) {
        const std::uint32_t mask = Subnet{{}, address.prefix}.mask();
        message.u32_network(IFA_BROADCAST, address.address.value | ~mask);
    }
    return message;
}

}  // namespace

Result<std::vector<Link>> links(Netlink& kernel) {
    Message question{RTM_GETLINK, NLM_F_DUMP};
    question.fixed(ifinfomsg{}).u32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    const auto replies = kernel.ask(question, "listing links");
    if (!replies) return fail(replies.error());
    std::vector<Link> out;
    for (const Reply& reply : *replies) {
        if (reply.type == RTM_NEWLINK) out.push_back(link_of(reply.payload));
    }
    return out;
}

Result<std::optional<Link>> find_link(Netlink& kernel, const std::string& name) {
    Message question{RTM_GETLINK, 0};
    question.fixed(ifinfomsg{}).text(IFLA_IFNAME, name);
    const auto replies = kernel.ask(question, "looking for link " + name);
    if (!replies && replies.error().code == Errc::NotFound) return std::nullopt;
    if (!replies) return fail(replies.error());
    if (replies->empty()) return std::nullopt;
    return link_of(replies->front().payload);
}

Result<void> make_bridge(Netlink& kernel, const std::string& name, const std::string& hardware) {
    Message message{RTM_NEWLINK, kCreate};
    message.fixed(ifinfomsg{}).text(IFLA_IFNAME, name).bytes(IFLA_ADDRESS, hardware);
    message.nested(IFLA_LINKINFO, [](Message& info) { info.text(IFLA_INFO_KIND, "bridge"); });
    return kernel.tell(message, "creating bridge " + name);
}

Result<void> make_veth(Netlink& kernel, const VethPlan& plan) {
    Message message{RTM_NEWLINK, kCreate};
    message.fixed(ifinfomsg{}).text(IFLA_IFNAME, plan.name).u32(IFLA_MTU, plan.mtu);
    if (!plan.hardware.empty()) message.bytes(IFLA_ADDRESS, plan.hardware);
    const auto peer = [&](Message& content) {
        content.fixed(ifinfomsg{}).text(IFLA_IFNAME, plan.peer).u32(IFLA_MTU, plan.mtu);
        content.bytes(IFLA_ADDRESS, plan.peer_hardware);
        content.u32(IFLA_NET_NS_FD, unsigned_of(plan.peer_namespace));
    };
    message.nested(IFLA_LINKINFO, [&](Message& info) {
        info.text(IFLA_INFO_KIND, "veth");
        info.nested(IFLA_INFO_DATA, [&](Message& data) { data.nested(VETH_INFO_PEER, peer); });
    });
    return kernel.tell(message, "creating link " + plan.name);
}

Result<void> make_wireguard(Netlink& kernel, const std::string& name) {
    Message message{RTM_NEWLINK, kCreate};
    message.fixed(ifinfomsg{}).text(IFLA_IFNAME, name);
    message.nested(IFLA_LINKINFO, [](Message& info) { info.text(IFLA_INFO_KIND, "wireguard"); });
    return kernel.tell(message, "creating link " + name);
}

Result<void> set_up(Netlink& kernel, int index) {
    Message message{RTM_NEWLINK, 0};
    message.fixed(with_flag_up(index));
    return kernel.tell(message, "setting a link up");
}

Result<void> set_mtu(Netlink& kernel, int index, unsigned mtu) {
    Message message{RTM_NEWLINK, 0};
    message.fixed(without_flags(index)).u32(IFLA_MTU, mtu);
    return kernel.tell(message, "setting the MTU of a link");
}

Result<void> set_up_as(Netlink& kernel, int index, const std::string& hardware,
                       const std::string& remark) {
    Message message{RTM_NEWLINK, 0};
    message.fixed(with_flag_up(index)).bytes(IFLA_ADDRESS, hardware).text(IFLA_IFALIAS, remark);
    return kernel.tell(message, "setting the link of a container up");
}

Result<void> take_off_bridge(Netlink& kernel, int index) {
    Message message{RTM_NEWLINK, 0};
    message.fixed(without_flags(index)).u32(IFLA_MASTER, 0);
    return kernel.tell(message, "taking a link off its bridge");
}

Result<void> remove_link(Netlink& kernel, const std::string& name) {
    Message message{RTM_DELLINK, 0};
    message.fixed(ifinfomsg{}).text(IFLA_IFNAME, name);
    auto removed = kernel.tell(message, "removing link " + name);
    if (!removed && removed.error().code == Errc::NotFound) return {};
    return removed;
}

Result<std::vector<Address>> addresses(Netlink& kernel) {
    ifaddrmsg family{};
    family.ifa_family = AF_INET;
    Message question{RTM_GETADDR, NLM_F_DUMP};
    const auto replies = kernel.ask(question.fixed(family), "listing addresses");
    if (!replies) return fail(replies.error());
    std::vector<Address> out;
    for (const Reply& reply : *replies) {
        const auto info = read_fixed<ifaddrmsg>(reply.payload);
        const auto attributes = attributes_after<ifaddrmsg>(reply.payload);
        const auto local = attributes.u32_network(IFA_LOCAL);
        if (reply.type != RTM_NEWADDR || !local) continue;
        out.push_back({static_cast<int>(info.ifa_index),
                       {*local},
                       info.ifa_prefixlen,
                       attributes.text(IFA_LABEL).ends_with(os::kFloatingLabelSuffix)});
    }
    return out;
}

Result<void> add_address(Netlink& kernel, const Address& address) {
    auto added = kernel.tell(address_message(RTM_NEWADDR, kCreate, address),
                             "adding address " + to_string(address.address));
    if (!added && added.error().code == Errc::Conflict) return {};
    return added;
}

Result<void> set_floating_address(Netlink& kernel, const Link& link, Ipv4 address,
                                  std::uint32_t seconds) {
    auto label = link.name.substr(0, IFNAMSIZ - 1 - os::kFloatingLabelSuffix.size());
    ifa_cacheinfo lifetime{};
    lifetime.ifa_valid = lifetime.ifa_prefered = seconds == 0 ? ~std::uint32_t{0} : seconds;
    auto message =
        address_message(RTM_NEWADDR, NLM_F_CREATE | NLM_F_REPLACE, {link.index, address, 32});
    message.text(IFA_LABEL, label.append(os::kFloatingLabelSuffix));
    message.raw(IFA_CACHEINFO, {reinterpret_cast<const std::uint8_t*>(&lifetime), sizeof lifetime});
    return kernel.tell(message, "adding address " + to_string(address));
}

Result<void> remove_address(Netlink& kernel, const Address& address) {
    return kernel.tell(address_message(RTM_DELADDR, 0, address),
                       "removing address " + to_string(address.address));
}

}  // namespace shoal::network
