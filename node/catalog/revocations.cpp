#include "node/catalog/revocations.h"

#include "node/base/wire.h"

#include <algorithm>
#include <map>

namespace shoal::catalog {
namespace {

Revocation revocation_of(const Lease& lease) {
    return {lease.what.moves, lease.node, lease.what.id, lease.what.since};
}

struct Said {
    std::vector<Lease> leases{};
    std::map<std::pair<NodeId, std::string>, std::vector<Revocation>>
        revoked{};  // by holder and ID
    std::set<Revocation> revoked_here{};
};

Said said_in(const ServiceFacts& facts, const NodeId& self) {
    Said out;
    for (const auto& [node, value] : facts) {
        if (auto what = decode_registration(value.view())) {
            out.leases.push_back({node, std::move(*what)});
        } else if (const auto revocation = wire::decode<Revocation>(value.view())) {
            out.revoked[{revocation->node, revocation->id}].push_back(*revocation);
            if (node == self) out.revoked_here.insert(*revocation);
        }
    }
    return out;
}

bool is_silent(const placement::View& view, const Lease& lease) {
    return trust_in(view, lease.node) != Trust::Full;
}

// An agent that has just started takes the members it remembers for alive, until it has tried them.
bool is_back(Instant now, const placement::View& view, const Lease& lease) {
    constexpr Duration kSureAfter = std::chrono::seconds{30};
    const auto peer = view.peers.find(lease.node);
    return peer != view.peers.end() && !is_silent(view, lease) &&
           now - peer->second.since >= kSureAfter;
}

bool revokes(const Revocation& revocation, const Lease& lease, bool is_away) {
    if (revocation.moves != lease.what.moves) return false;
    if (revocation.ended.ms != 0) return true;
    return is_away && revocation.since == lease.what.since;
}

}  // namespace

std::string name_of(const Revocation& revocation) {
    return revocation.id + "/" + to_hex(revocation.node);
}

Bytes encode_revocation(const Revocation& revocation) {
    return wire::encode(revocation);
}

std::vector<Lease> leases_in_force(const placement::View& view, const ServiceFacts& facts) {
    auto said = said_in(facts, view.self);
    std::erase_if(said.leases, [&](const Lease& lease) {
        const auto found = said.revoked.find({lease.node, lease.what.id});
        return found != said.revoked.end() &&
               std::ranges::any_of(found->second, [&](const auto& one) {
                   return revokes(one, lease, is_silent(view, lease));
               });
    });
    return std::move(said.leases);
}

std::vector<Revocation> revocations_for(const placement::View& view, const ServiceFacts& facts,
                                        const Registration& ended) {
    return revocations_for(view, leases_in_force(view, facts), ended);
}

std::vector<Revocation> revocations_for(const placement::View& view,
                                        const std::vector<Lease>& in_force,
                                        const Registration& ended) {
    std::vector<Revocation> out;
    for (const Lease& lease : in_force) {
        if (is_same_instance(lease.what, ended) && is_silent(view, lease)) {
            out.push_back(revocation_of(lease));
        }
    }
    return out;
}

std::vector<Revocation> final_revocations_for(const placement::View& view,
                                              const ServiceFacts& facts, const Registration& ended,
                                              WallTime now) {
    std::vector<Revocation> out;
    for (const Lease& lease : leases_in(facts)) {
        if (lease.node == view.self || !is_same_instance(lease.what, ended)) continue;
        // The client has no say over a later registration, or over that of another access token.
        const bool is_final = lease.what.moves < ended.moves && lease.what.owner == ended.owner;
        if (!is_final && !is_silent(view, lease)) continue;
        out.push_back(revocation_of(lease));
        if (is_final) out.back().ended = now;
    }
    return out;
}

std::set<Revocation> final_revocations_of(const NodeId& holder, const ServiceFacts& facts) {
    std::set<Revocation> out;
    for (const auto& [lease, revocations] : said_in(facts, holder).revoked) {
        for (const Revocation& one : revocations) {
            if (one.node == holder && one.ended.ms != 0) out.insert(one);
        }
    }
    return out;
}

std::uint32_t moves_beyond(const std::set<Revocation>& revocations, const Registration& what) {
    auto out = what.moves;
    for (const Revocation& one : revocations) {
        if (one.id == what.id) out = std::max(out, one.moves + 1);
    }
    return out;
}

std::set<Revocation> spent_revocations(Instant now, const placement::View& view,
                                       const ServiceFacts& facts) {
    auto said = said_in(facts, view.self);
    for (const Lease& lease : said.leases) {
        for (const Revocation& one : said.revoked[{lease.node, lease.what.id}]) {
            if (revokes(one, lease, !is_back(now, view, lease))) said.revoked_here.erase(one);
        }
    }
    return std::move(said.revoked_here);
}

}  // namespace shoal::catalog
