#include "node/catalog/revocations.h"

#include "node/base/wire.h"

namespace shoal::catalog {
namespace {

Revocation revocation_of(const Lease& lease) {
    return {lease.what.moves, lease.node, lease.what.id, lease.what.since};
}

struct Said {
    std::vector<Lease> leases{};
    std::set<Revocation> revoked{};
    std::set<Revocation> revoked_here{};
};

Said said_in(const ServiceFacts& facts, const NodeId& self) {
    Said out;
    for (const auto& [node, value] : facts) {
        if (auto what = decode_registration(value.view())) {
            out.leases.push_back({node, std::move(*what)});
        } else if (const auto revocation = wire::decode<Revocation>(value.view())) {
            out.revoked.insert(*revocation);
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
        return is_silent(view, lease) && said.revoked.contains(revocation_of(lease));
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

std::set<Revocation> spent_revocations(Instant now, const placement::View& view,
                                       const ServiceFacts& facts) {
    auto said = said_in(facts, view.self);
    for (const Lease& lease : said.leases) {
        if (!is_back(now, view, lease)) said.revoked_here.erase(revocation_of(lease));
    }
    return std::move(said.revoked_here);
}

}  // namespace shoal::catalog
