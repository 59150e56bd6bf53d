#include "chaos/subnets.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::chaos {
namespace {

using agent::SubnetClaim;
using agent::SubnetClaims;

constexpr std::chrono::milliseconds kTendEvery{500};
constexpr std::chrono::seconds kUpgradeAfter{15};

SubnetClaim nth_subnet(std::uint64_t number) {
    return {.base = 0x0AC0'0000 + static_cast<std::uint32_t>(number << 8U), .prefix = 24};
}

SubnetClaim first_unclaimed(const SubnetClaims& claims, std::uint64_t number) {
    const auto has_it = [&](const auto& item) { return item.second.overlaps(nth_subnet(number)); };
    while (std::any_of(claims.begin(), claims.end(), has_it)) {
        ++number;
    }
    return nth_subnet(number);
}

bool is_known_gone(const placement::View& view, const NodeId& node) {
    const auto peer = view.peers.find(node);
    return view.has_left(node) ||
           (peer != view.peers.end() && peer->second.standing == Standing::Dead);
}

bool has_living_rival(const placement::View& view, const SubnetClaims& claims) {
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        return item.first != view.self && !is_known_gone(view, item.first) &&
               item.second.overlaps(claims.at(view.self));
    });
}

std::optional<std::string> wrong_owner(const Machine& m, const SubnetClaims& claims,
                                       const std::set<NodeId>& owners) {
    const auto& view = m.agent->placement().view();
    const auto rival = std::find_if(owners.begin(), owners.end(), [&](const NodeId& node) {
        return node != m.id && claims.at(node).overlaps(claims.at(m.id));
    });
    if (owners.contains(m.id)) {
        if (rival == owners.end()) return std::nullopt;
        return "owns its subnet together with " + view.name_of(*rival);
    }
    if (rival == owners.end()) return "has lost its subnet to nobody";
    if (!view.peers.contains(*rival) || is_known_gone(view, *rival)) {
        return "has lost its subnet to " + view.name_of(*rival) + ", which is gone";
    }
    if (m.containers.empty()) return "keeps a subnet that it has lost";
    return std::nullopt;
}

}  // namespace

Subnets::Subnets(Cluster& cluster, Oracles& oracles, Random random)
    : cluster_(cluster), oracles_(oracles), random_(random), hosts_(cluster.machines().size()) {
    for (OfHost& host : hosts_) {
        host.subnet = nth_subnet(random_.below(hosts_.size()));
    }
    cluster_.at(cluster_.now(), [this] { tend(); });
}

void Subnets::give(Host host, SubnetClaim subnet) {
    hosts_[host] = {.subnet = std::move(subnet)};
}

void Subnets::tend() {
    for (const auto& m : cluster_.machines()) {
        if (m->runs() && !m->paused && m->agent->placement().settled()) tend(*m);
        if (m->power == Power::HostDown && cluster_.now() < mix_up_until_ &&
            random_.below(8) == 0) {
            give(m->host, hosts_[random_.below(hosts_.size())].subnet);
        }
    }
    cluster_.at(cluster_.now() + kTendEvery, [this] { tend(); });
}

// As Containers::publish_network() of the daemon, and as its network when it has lost.
void Subnets::tend(Machine& m) {
    const auto claims = agent::subnet_claims(m.agent->store(), m.id);
    if (claims.contains(m.id) && claims.at(m.id).base == of(m.host).base) {
        check_rank(m, claims);
        const auto& view = m.agent->placement().view();
        if (m.containers.empty() && agent::has_lost_subnet(view, claims)) {
            if (!has_living_rival(view, claims)) {
                oracles_.fail("S45",
                              m.facts.name + " gives up a subnet that no living node claims");
            }
            give(m.host, first_unclaimed(claims, random_.below(2 * hosts_.size())));
        }
    }
    HostAddresses& addresses = hosts_[m.host].addresses;
    addresses.update(m, of(m.host), oracles_);
    auto facts = agent::network_facts(m.agent->store(), m.id, of(m.host), addresses.containers(),
                                      addresses.services());
    if (!facts.empty()) cluster_.feed(m.host, agent::HostFacts{std::move(facts)});
}

// S44: a restart makes no claim younger. An old copy of a disk may.
void Subnets::check_rank(const Machine& m, const SubnetClaims& claims) {
    const Said now{m.id, m.instance, cluster_.counters().rollbacks, claims.at(m.id).rank};
    auto& said = hosts_[m.host].said;
    if (!said || said->node != now.node || said->rollbacks != now.rollbacks ||
        said->instance == now.instance) {
        said = now;
    } else if (now.rank > said->rank) {
        oracles_.fail("S44", m.facts.name + " claims its subnet as a newcomer after a restart");
    }
}

std::optional<std::string> Subnets::wrong() const {
    std::optional<std::set<NodeId>> agreed;
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto claims = agent::subnet_claims(m->agent->store(), m->id);
        if (!claims.contains(m->id) || claims.at(m->id).base != of(m->host).base) {
            return m->facts.name + " does not claim the subnet that it has";
        }
        const auto owners = agent::subnet_owners(m->agent->placement().view(), claims);
        if (agreed && owners != *agreed) return m->facts.name + " names other owners of subnets";
        agreed = owners;
        if (const auto what = wrong_owner(*m, claims, owners)) return m->facts.name + " " + *what;
    }
    return std::nullopt;
}

}  // namespace shoal::chaos
