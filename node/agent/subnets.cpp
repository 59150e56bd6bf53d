#include "node/agent/subnets.h"

#include "node/agent/address_records.h"
#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/base/mutant.h"
#include "node/base/wire.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

namespace shoal::agent {
namespace {

constexpr const char* kSubnetFact = "net/self";
constexpr std::uint32_t kWidestPrefix = 16;
constexpr std::uint32_t kNarrowestPrefix = 28;
constexpr std::uint64_t kRankMax = std::uint64_t{1} << 62U;

struct AddressFact {
    std::uint32_t address = 0;
};

auto fields(Is<AddressFact> auto& v) {
    return std::tie(v.address);
}

std::string address_key(const placement::ContainerId& id) {
    return std::string{kNetworkPrefix} + placement::claim_key(id.slot, id.epoch);
}

// 32 bytes in base64. The key is written into a file of WireGuard, so it may hold nothing else.
bool is_tunnel_key(const std::string& key) {
    constexpr std::string_view kDigits =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    return key.size() == 44 && key.find_first_not_of(kDigits) == 43 && key.back() == '=' &&
           kDigits.find(key[42]) % 4 == 0;
}

bool is_dead(const placement::View& view, const NodeId& node) {
    const auto peer = view.peers.find(node);
    return peer != view.peers.end() && peer->second.standing == Standing::Dead;
}

std::uint64_t rank_for(const SubnetClaim& claim, const SubnetClaims& all, const NodeId& self) {
    const auto own = all.find(self);
    const bool kept =
        own != all.end() && own->second.base == claim.base && own->second.prefix == claim.prefix;
    if (kept && !SHOAL_MUTANT(ForgetSubnetRank)) return own->second.rank;
    std::uint64_t highest = 0;
    for (const auto& [node, other] : all) {
        if (node != self) highest = std::max(highest, other.rank);
    }
    return std::min(highest + 1, kRankMax);
}

}  // namespace

bool SubnetClaim::contains(std::uint32_t address) const {
    return std::uint64_t{address ^ base} >> (32 - prefix) == 0;
}

bool SubnetClaim::overlaps(const SubnetClaim& other) const {
    return contains(other.base) || other.contains(base);
}

std::optional<SubnetClaim> read_subnet_claim(ByteView bytes) {
    auto claim = wire::decode<SubnetClaim>(bytes);
    if (!claim || claim->prefix < kWidestPrefix || claim->prefix > kNarrowestPrefix) {
        return std::nullopt;
    }
    if (claim->base << claim->prefix != 0 || claim->rank > kRankMax) return std::nullopt;
    if (claim->port != 0 && !is_tunnel_key(claim->key)) return std::nullopt;
    return std::move(*claim);
}

SubnetClaims subnet_claims(store::StoreView store, const NodeId& self) {
    SubnetClaims out;
    for (const auto& [node, bytes] : facts_below(store, self, kSubnetFact)) {
        if (auto claim = read_subnet_claim(bytes.view())) out.emplace(node, std::move(*claim));
    }
    return out;
}

std::set<NodeId> subnet_owners(const placement::View& view, const SubnetClaims& claims) {
    std::set<std::tuple<bool, std::uint64_t, NodeId>> order;
    for (const auto& [node, claim] : claims) {
        if (SHOAL_MUTANT(DeadKeepSubnets)) {
            order.emplace(false, claim.rank, node);
        } else if (!view.has_left(node)) {
            const bool first = SHOAL_MUTANT(OwnSubnetFirst) && node == view.self;
            order.emplace(is_dead(view, node), first ? 0 : claim.rank, node);
        }
    }
    std::set<NodeId> out;
    std::map<std::uint32_t, const SubnetClaim*> taken;  // by base: only neighbours can overlap
    for (const auto& [dead, rank, node] : order) {
        const SubnetClaim& claim = claims.at(node);
        const auto next = taken.lower_bound(claim.base);
        if (next != taken.end() && next->second->overlaps(claim)) continue;
        if (next != taken.begin() && std::prev(next)->second->overlaps(claim)) continue;
        taken.emplace(claim.base, &claim);
        out.insert(node);
    }
    return out;
}

bool has_lost_subnet(const placement::View& view, const SubnetClaims& claims) {
    if (SHOAL_MUTANT(KeepDisputedSubnet)) return false;
    return claims.contains(view.self) && !subnet_owners(view, claims).contains(view.self);
}

std::vector<store::Fact> network_facts(store::StoreView store, const NodeId& self,
                                       SubnetClaim claim, const ContainerAddresses& addresses,
                                       const VirtualAddresses& services) {
    claim.rank = rank_for(claim, subnet_claims(store, self), self);
    std::map<std::string, Blob> wanted{{kSubnetFact, Blob{wire::encode(claim)}}};
    for (const auto& [id, address] : addresses) {
        wanted.emplace(address_key(id), Blob{wire::encode(AddressFact{address})});
    }
    for (const auto& [project, names] : services) {
        wanted.emplace(std::string{kVirtualAddressPrefix} + project,
                       Blob{write_address_record(names)});
    }
    std::vector<store::Fact> out;
    const auto& said = store.own_log().records();
    for (auto at = said.lower_bound(std::string{kNetworkPrefix});
         at != said.end() && at->first.starts_with(kNetworkPrefix); ++at) {
        if (at->second.record.tombstone || at->first == kIsolatingFact) continue;
        const auto same = wanted.find(at->first);
        if (same == wanted.end()) {
            out.push_back({at->first, std::nullopt});
        } else if (same->second == at->second.record.value) {
            wanted.erase(same);
        }
    }
    for (const auto& [key, value] : wanted) {
        out.push_back({key, value});
    }
    return out;
}

std::uint32_t container_address(store::StoreView store, const NodeId& self, const NodeId& node,
                                const placement::ContainerId& id) {
    const auto* log = node == self ? &store.own_log() : store.log(node);
    if (log == nullptr) return 0;
    const auto found = log->records().find(address_key(id));
    if (found == log->records().end() || found->second.record.tombstone) return 0;
    return wire::decode<AddressFact>(found->second.record.value.view())
        .value_or(AddressFact{})
        .address;
}

}  // namespace shoal::agent
