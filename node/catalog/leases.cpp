#include "node/catalog/leases.h"

#include "node/base/mutant.h"
#include "node/base/rendezvous.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

namespace shoal::catalog {
namespace {

// An id is a node's own: two hosts may each have their "web".
auto key_of(const Registration& what) {
    return std::tie(what.name, what.id, what.address, what.port);
}

using Key = decltype(key_of(std::declval<const Registration&>()));
using BySubject = std::map<Key, std::vector<const Lease*>>;

BySubject by_subject(const std::vector<Lease>& all) {
    BySubject out;
    for (const Lease& lease : all) {
        out[key_of(lease.what)].push_back(&lease);
    }
    return out;
}

// The later one counts.
bool comes_before(const Lease& one, const Lease& other) {
    return std::tie(one.what.moves, one.node) < std::tie(other.what.moves, other.node);
}

bool is_lost(Instant now, const placement::View& view, const NodeId& node) {
    if (view.is_present(node)) return false;
    const auto peer = view.peers.find(node);
    return peer != view.peers.end() && now - peer->second.steady_since >= kTakenOverAfter;
}

bool has_shut_down(const placement::View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return facts != view.facts.end() &&
           facts->second.availability.departure == placement::Departure::Finished;
}

// Some clients call even critical instances. So the container of an absent node is listed only
// while nothing but its agent is away, and until a replacement has registered.
void hide_lost_containers(const placement::View& view, std::vector<const Lease*>& leases) {
    const auto slot_of = [](const Registration& what) {
        return std::tie(what.name, what.binding->job, what.binding->index);
    };
    std::set<decltype(slot_of({}))> served;
    for (const Lease* lease : leases) {
        const auto& what = lease->what;
        if (what.binding && what.is_well() && view.is_present(lease->node))
            served.insert(slot_of(what));
    }
    std::erase_if(leases, [&](const Lease* lease) {
        const auto peer = view.peers.find(lease->node);
        if (!lease->what.binding || peer == view.peers.end() || present(peer->second.standing))
            return false;
        return peer->second.standing != Standing::AgentDown || has_shut_down(view, lease->node) ||
               served.contains(slot_of(lease->what));
    });
}

using HeldIds = std::set<std::pair<NodeId, std::string_view>>;

// Of all that are there, this node is the one that everybody expects to do it. No node can hold an
// ID twice.
bool is_first(const placement::View& view, const HeldIds& held, const Registration& what) {
    const std::string& key = what.id;
    const auto own = std::make_tuple(rendezvous_score(key, view.self), view.self);
    return std::none_of(view.peers.begin(), view.peers.end(), [&](const auto& peer) {
        return present(peer.second.standing) && !held.contains({peer.first, key}) &&
               std::make_tuple(rendezvous_score(key, peer.first), peer.first) > own;
    });
}

// Such a one goes on speaking to the node that it knows.
bool speaks_for_itself(const Registration& what) {
    const auto checks = what.checks();
    return std::any_of(checks.begin(), checks.end(),
                       [](const Check& one) { return one.kind == Check::Kind::Ttl; });
}

}  // namespace

std::vector<Lease> leases_in(const std::vector<std::pair<NodeId, Blob>>& facts) {
    std::vector<Lease> out;
    for (const auto& [node, value] : facts) {
        auto what = decode_registration(value.view());
        if (what) out.push_back({node, std::move(*what)});
    }
    return out;
}

std::vector<const Lease*> current(const placement::View& view, const std::vector<Lease>& all) {
    std::vector<const Lease*> out;
    for (const auto& [key, leases] : by_subject(all)) {
        const auto best =
            std::max_element(leases.begin(), leases.end(), [&](const Lease* a, const Lease* b) {
                const auto trust_a = trust_in(view, a->node);
                const auto trust_b = trust_in(view, b->node);
                return trust_a != trust_b ? trust_a > trust_b : comes_before(*a, *b);
            });
        if (trust_in(view, (*best)->node) != Trust::None) out.push_back(*best);
    }
    hide_lost_containers(view, out);
    return out;
}

std::vector<Registration> orphans(Instant now, const placement::View& view,
                                  const std::vector<Lease>& all) {
    std::vector<Registration> out;
    if (SHOAL_MUTANT(LeaveOrphans)) return out;
    HeldIds held;
    for (const Lease& lease : all) {
        held.emplace(lease.node, lease.what.id);
    }
    for (const auto& [key, leases] : by_subject(all)) {
        const auto* last =
            *std::max_element(leases.begin(), leases.end(),
                              [](const Lease* a, const Lease* b) { return comes_before(*a, *b); });
        const bool all_lost = std::ranges::all_of(
            leases, [&](const Lease* lease) { return is_lost(now, view, lease->node); });
        if (last->what.binding) continue;
        if (!all_lost || speaks_for_itself(last->what) || !is_first(view, held, last->what))
            continue;
        out.push_back(last->what);
        out.back().moves = last->what.moves + 1;
    }
    return out;
}

bool is_same_instance(const Registration& one, const Registration& other) {
    return key_of(one) == key_of(other);
}

std::uint32_t moves_of(const NodeId& self, const std::vector<Lease>& all,
                       const Registration& what) {
    std::uint32_t out = 0;
    for (const Lease& lease : all) {
        if (key_of(lease.what) != key_of(what)) continue;
        out = std::max(out, lease.what.moves + (lease.node == self ? 0U : 1U));
    }
    return out;
}

std::vector<std::string> taken_over(const placement::View& view, const std::vector<Lease>& all) {
    std::vector<std::string> out;
    for (const auto& [key, leases] : by_subject(all)) {
        const auto own = std::find_if(leases.begin(), leases.end(),
                                      [&](const Lease* one) { return one->node == view.self; });
        if (own == leases.end()) continue;
        const bool is_taken = std::any_of(leases.begin(), leases.end(), [&](const Lease* other) {
            return view.is_present(other->node) && comes_before(**own, *other);
        });
        if (is_taken && !SHOAL_MUTANT(KeepTakenOver)) out.push_back((*own)->what.id);
    }
    return out;
}

}  // namespace shoal::catalog
