#include "trust/trust.h"

#include "node/base/mutant.h"
#include "node/base/overloaded.h"
#include "trust/codec.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace shoal::trust {
namespace {

constexpr std::size_t kGossipPeers = 3;

Result<void> check_epoch(const MemberList& list, const NodeId& self, const Epoch& epoch) {
    if (std::find(epoch.revoked.begin(), epoch.revoked.end(), self) != epoch.revoked.end()) {
        return fail(Errc::Refused, "a node cannot revoke itself; run the command on another node");
    }
    if (list.exclusion_of(self) != Exclusion::None) {
        return fail(Errc::Denied, "this node is not a member of the cluster; use another node");
    }
    // An operator may have confirmed a list that a revocation has overtaken.
    const auto excluded = std::find_if(
        epoch.members.begin(), epoch.members.end(),
        [&](const NodeId& node) { return list.exclusion_of(node) != Exclusion::None; });
    if (excluded == epoch.members.end()) return {};
    return fail(Errc::Conflict, "node " + to_short(*excluded) +
                                    " is no longer a member; check the nodes and try again");
}

}  // namespace

Trust::Trust(NodeId self, Random random, const Signer& signer, const Snapshot& rows)
    : self_(self), signer_(signer), writer_(list_, rows, signer), exchange_(list_, random) {
    exchange_.list_changed(list_.fingerprint(signer_));
}

Trust::~Trust() = default;

Effects Trust::step(Instant now, WallTime wall, const Input& input) {
    wall_ = wall;
    Effects out;
    std::visit(Overloaded{
                   [&](const Start&) {
                       if (list_.exists()) out.push_back(ListChanged{});
                   },
                   [](const Tick&) {},
                   [&](const Dropped& dropped) { exchange_.dropped(now, dropped, out); },
                   [&](const PeerChanged& changed) { exchange_.peer_changed(changed, out); },
                   [&](const TicketChanged& ticket) { tickets_.set(ticket.token, ticket.value); },
                   [&](const Persisted& persisted) { writer_.persisted(persisted.token); },
                   [&](const Request& request) { on(now, request, out); },
                   [&](const Receive& receive) { on(now, receive, out); },
                   [&](const PersistFailed& failed) { on(now, failed, out); },
               },
               input);
    finish_step(now, out);
    return out;
}

Instant Trust::wakeup() const {
    Instant next = std::min(writer_.wakeup(), exchange_.wakeup());
    for (const auto& [request, forwarded] : forwarded_) {
        next = std::min(next, forwarded.deadline);
    }
    return next;
}

bool Trust::trusts(const NodeId& node) const {
    if (!list_.exists()) return true;
    if (!list_.is_member(self_) || !list_.is_member(node)) return false;
    const TokenId token = SHOAL_MUTANT(ScopeFollowsToken) ? list_.history_of(node)->token : 0;
    return token == 0 || tickets_.has_entry(token);
}

void Trust::finish_step(Instant now, Effects& out) {
    writer_.flush(now, out);
    exchange_.release(writer_.durable_records(), out);
    exchange_.tick(now, out);
    for (const Pending& one : std::exchange(pending_, {})) {
        if (one.version > writer_.durable_version()) {
            pending_.push_back(one);
        } else {
            answer(one, Refusal::None, out);
        }
    }
    for (auto at = forwarded_.begin(); at != forwarded_.end();) {
        if (at->second.deadline > now) {
            ++at;
            continue;
        }
        answer({.request = at->first}, Refusal::Unavailable, out);
        at = forwarded_.erase(at);
    }
}

void Trust::on(Instant now, const Request& request, Effects& out) {
    const auto refuse = [&](std::uint64_t number, Errc code, const std::string& why) {
        out.push_back(Done{number, code, why});
    };
    const auto conclude = [&](std::uint64_t number, const Result<void>& result) {
        if (!result) return refuse(number, result.error().code, result.error().detail);
        pending_.push_back({.request = number, .version = writer_.version()});
    };
    std::visit(Overloaded{
                   [&](const Secure& r) {
                       if (list_.exists()) {
                           return refuse(r.request, Errc::Conflict,
                                         "the cluster has a member list");
                       }
                       conclude(r.request, sign_epoch(r.cluster, {.members = r.members}, out));
                   },
                   [&](const Revoke& r) {
                       if (r.revoked.empty()) {
                           return refuse(r.request, Errc::Malformed, "no node to revoke is named");
                       }
                       conclude(r.request, sign_epoch(r.cluster, {r.members, r.revoked}, out));
                   },
                   [&](const Remove& r) { conclude(r.request, remove(r.node, out)); },
                   [&](const Recover& r) { conclude(r.request, recover(r.line, out)); },
                   [&](const Adopt& r) { conclude(r.request, adopt(r.records, out)); },
                   [&](const Redeem& r) { redeem(now, r, out); },
                   [&](const Compared& r) { exchange_.compare(now, r.peer, r.fingerprint); },
               },
               request);
}

void Trust::on(Instant now, const Receive& receive, Effects& out) {
    std::visit(Overloaded{
                   [&](const Summary& m) { exchange_.hear(now, receive, m, out); },
                   [&](const Inventory& m) { exchange_.hear(now, receive, m, out); },
                   [&](const Records& m) {
                       if (SHOAL_MUTANT(RecordsOnlyFromMembers) && !trusts(receive.from)) return;
                       take(m.records, out);
                   },
                   [&](const AdmissionRequest& m) { hear(receive.from, m, out); },
                   [&](const AdmissionReply& m) { hear(receive.from, m, out); },
               },
               receive.message);
}

// The change stays in effect, and the write is retried: a full disk must not prevent a revocation.
void Trust::on(Instant now, const PersistFailed& failed, Effects& out) {
    writer_.failed(now, failed.token);
    for (const Pending& one : std::exchange(pending_, {})) {
        if (one.admits) {
            answer(one, Refusal::NotStored, out);
            continue;
        }
        out.push_back(
            Done{one.request, Errc::Io,
                 "the member list has changed, but this node cannot store it yet: " + failed.why});
    }
}

Result<void> Trust::sign_epoch(const ClusterId& cluster, Epoch epoch, Effects& out) {
    std::set<NodeId> members(epoch.members.begin(), epoch.members.end());
    members.insert(self_);
    for (const NodeId& node : epoch.revoked) {
        members.erase(node);
    }
    epoch.members.assign(members.begin(), members.end());
    if (auto checked = check_epoch(list_, self_, epoch); !checked) return checked;
    const Signed record = sign_record({.line = list_.exists() ? list_.line() : cluster,
                                       .after = list_.heads(),
                                       .change = std::move(epoch)},
                                      signer_);
    if (list_.accept(record, wall_, signer_) != Acceptance::Accepted) {
        return fail(Errc::Full,
                    "the member list is full; start a new one with `shoal cluster recover`");
    }
    list_changed(out);
    exchange_.announce(list_.records().size() - 1, true, out);
    return {};
}

Result<void> Trust::remove(const NodeId& node, Effects& out) {
    if (!list_.is_member(node)) return {};
    Epoch rest{.members = {list_.members().begin(), list_.members().end()}};
    std::erase(rest.members, node);
    return sign_epoch(list_.line(), std::move(rest), out);
}

Result<void> Trust::recover(const ClusterId& line, Effects& out) {
    if (!list_.exists()) {
        return fail(Errc::Refused, "the cluster has no member list; run `shoal cluster secure`");
    }
    if (line == list_.line()) return fail(Errc::Malformed, "a recovery needs a new line");
    Epoch alone{.recovers = true};
    alone.members.push_back(self_);
    const std::vector<Signed> records(1, sign_record({.line = line, .change = alone}, signer_));
    return adopt(records, out);
}

Result<void> Trust::adopt(const std::vector<Signed>& records, Effects& out) {
    MemberList fresh;
    for (const Signed& record : records) {
        if (fresh.accept(record, wall_, signer_) == Acceptance::Accepted) continue;
        return fail(Errc::Malformed, "the member list of the seed is invalid");
    }
    if (!fresh.is_member(self_)) {
        return fail(Errc::Denied, "the member list of the seed does not include this node");
    }
    list_ = std::move(fresh);
    writer_.replaced();
    exchange_.list_replaced();
    list_changed(out);
    return {};
}

void Trust::take(const std::vector<Signed>& records, Effects& out) {
    const std::size_t before = list_.records().size();
    for (const Signed& record : records) {
        if (list_.accept(record, wall_, signer_) == Acceptance::Invalid) break;
    }
    if (list_.records().size() == before) return;
    list_changed(out);
    exchange_.gossip(kGossipPeers, out);
}

void Trust::list_changed(Effects& out) {
    writer_.appended();
    exchange_.list_changed(list_.fingerprint(signer_));
    out.push_back(ListChanged{});
}

}  // namespace shoal::trust
