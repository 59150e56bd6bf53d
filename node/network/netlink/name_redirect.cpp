#include "node/network/netlink/name_redirect.h"

#include "node/network/netlink/netlink.h"

#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <netinet/in.h>

namespace shoal::network {
namespace {

constexpr const char* kRedirectTable = "shoal_names";
constexpr const char* kRedirectChain = "output";
constexpr std::uint16_t kDnsPort = 53;
// NF_INET_LOCAL_OUT, whose header conflicts with <netinet/in.h>.
constexpr std::uint32_t kOutputHook = 3;
constexpr std::int32_t kDestinationNatPriority = -100;
constexpr std::uint32_t kDestinationAddressOffset = 16;  // in the IPv4 header
constexpr std::uint32_t kDestinationPortOffset = 2;      // in the headers of UDP and TCP

Message nft_message(std::uint16_t type, std::uint16_t flags = NLM_F_CREATE) {
    Message out{static_cast<std::uint16_t>(NFNL_SUBSYS_NFTABLES << 8U | type), flags};
    out.fixed(nfgenmsg{AF_INET, NFNETLINK_V0, 0});
    return out;
}

template <class Fill>
void add_expression(Message& rule, const char* name, const Fill& fill) {
    rule.nested(NFTA_LIST_ELEM, [&](Message& element) {
        element.text(NFTA_EXPR_NAME, name).nested(NFTA_EXPR_DATA, fill);
    });
}

// Adds a constant, which must be in network byte order.
template <class Value>
void add_constant(Message& to, std::uint16_t type, Value value) {
    to.nested(type, [&](Message& data) {
        data.raw(NFTA_DATA_VALUE, {reinterpret_cast<const std::uint8_t*>(&value), sizeof value});
    });
}

template <class Value>
void match_loaded(Message& rule, Value value) {
    add_expression(rule, "cmp", [&](Message& cmp) {
        cmp.u32_network(NFTA_CMP_SREG, NFT_REG_1).u32_network(NFTA_CMP_OP, NFT_CMP_EQ);
        add_constant(cmp, NFTA_CMP_DATA, value);
    });
}

template <class Value>
void match_header(Message& rule, nft_payload_bases header, std::uint32_t offset, Value value) {
    add_expression(rule, "payload", [&](Message& payload) {
        payload.u32_network(NFTA_PAYLOAD_DREG, NFT_REG_1)
            .u32_network(NFTA_PAYLOAD_BASE, header)
            .u32_network(NFTA_PAYLOAD_OFFSET, offset)
            .u32_network(NFTA_PAYLOAD_LEN, sizeof value);
    });
    match_loaded(rule, value);
}

void match_protocol(Message& rule, std::uint8_t protocol) {
    add_expression(rule, "meta", [](Message& meta) {
        meta.u32_network(NFTA_META_KEY, NFT_META_L4PROTO).u32_network(NFTA_META_DREG, NFT_REG_1);
    });
    match_loaded(rule, protocol);
}

template <class Value>
void load_constant(Message& rule, nft_registers target, Value value) {
    add_expression(rule, "immediate", [&](Message& immediate) {
        immediate.u32_network(NFTA_IMMEDIATE_DREG, target);
        add_constant(immediate, NFTA_IMMEDIATE_DATA, value);
    });
}

// ip daddr SERVER PROTOCOL dport 53 dnat to SERVER:PORT
Message redirect_rule(std::uint8_t protocol, Ipv4 server, std::uint16_t port) {
    auto out = nft_message(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND);
    out.text(NFTA_RULE_TABLE, kRedirectTable).text(NFTA_RULE_CHAIN, kRedirectChain);
    out.nested(NFTA_RULE_EXPRESSIONS, [&](Message& rule) {
        const std::uint32_t address = htonl(server.value);
        match_header(rule, NFT_PAYLOAD_NETWORK_HEADER, kDestinationAddressOffset, address);
        match_protocol(rule, protocol);
        match_header(rule, NFT_PAYLOAD_TRANSPORT_HEADER, kDestinationPortOffset, htons(kDnsPort));
        load_constant(rule, NFT_REG_1, address);
        load_constant(rule, NFT_REG_2, htons(port));
        add_expression(rule, "nat", [](Message& nat) {
            nat.u32_network(NFTA_NAT_TYPE, NFT_NAT_DNAT)
                .u32_network(NFTA_NAT_FAMILY, AF_INET)
                .u32_network(NFTA_NAT_REG_ADDR_MIN, NFT_REG_1)
                .u32_network(NFTA_NAT_REG_PROTO_MIN, NFT_REG_2);
        });
    });
    return out;
}

}  // namespace

Result<void> redirect_name_queries(Ipv4 server, std::uint16_t port) {
    auto kernel = Netlink::netfilter();
    if (!kernel) return fail(kernel.error());
    auto table = nft_message(NFT_MSG_NEWTABLE);
    table.text(NFTA_TABLE_NAME, kRedirectTable);
    auto chain = nft_message(NFT_MSG_NEWCHAIN);
    chain.text(NFTA_CHAIN_TABLE, kRedirectTable)
        .text(NFTA_CHAIN_NAME, kRedirectChain)
        .text(NFTA_CHAIN_TYPE, "nat")
        .nested(NFTA_CHAIN_HOOK, [](Message& hook) {
            hook.u32_network(NFTA_HOOK_HOOKNUM, kOutputHook)
                .u32_network(NFTA_HOOK_PRIORITY,
                             static_cast<std::uint32_t>(kDestinationNatPriority));
        });
    return kernel->commit_nftables({table, chain, redirect_rule(IPPROTO_UDP, server, port),
                                    redirect_rule(IPPROTO_TCP, server, port)},
                                   "redirecting DNS queries");
}

}  // namespace shoal::network
