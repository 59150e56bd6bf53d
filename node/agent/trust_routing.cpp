#include "node/agent/trust_routing.h"

#include "node/agent/agent.h"
#include "node/agent/tokens.h"
#include "node/base/mutant.h"
#include "node/base/overloaded.h"

#include <string>
#include <utility>
#include <variant>

namespace shoal::agent {
namespace {

// To a node that is excluded itself, every other node is.
membership::Restrict restriction_of(const trust::Trust& machine) {
    const trust::MemberList& list = machine.list();
    membership::Restrict out;
    if (!machine.is_excluded()) out.members.assign(list.members().begin(), list.members().end());
    out.revoked.assign(list.revoked().begin(), list.revoked().end());
    return out;
}

WriteDone refusal_of_excluded_node(std::uint64_t request, std::string key) {
    return {.request = request,
            .outcome = store::WriteOutcome::Failed,
            .key = std::move(key),
            .why = "this node is not a member of the cluster; use another node"};
}

// A coordinator sends the job before each copy of an award, but the first release does not. So such
// an award is dropped only in a cluster with a member list, which has no node of that release.
bool awards_unknown_job(const Message& message, const placement::View& view) {
    const auto* market = std::get_if<placement::Message>(&message);
    const auto* award = market == nullptr ? nullptr : std::get_if<placement::Award>(market);
    if (award == nullptr) return false;
    const auto known = view.jobs.find(award->spec.name);
    return known == view.jobs.end() || known->second.gen < award->spec.template_gen;
}

// A request for an absent maker would wait in its stream, and use the token after the join has
// failed. Without the request, the redemption times out.
bool asks_absent_maker(const trust::Send& sent, const membership::Membership& roster) {
    if (!std::holds_alternative<trust::AdmissionRequest>(sent.message)) return false;
    const auto maker = roster.find(sent.to);
    return !maker || !present(maker->standing);
}

}  // namespace

void drop_untrusted(const trust::Trust& machine, Effects& effects) {
    if (!machine.list().exists()) return;
    std::erase_if(effects, [&](const Effect& effect) {
        if (const auto* probe = std::get_if<ProbeStream>(&effect)) {
            return !machine.trusts(probe->peer);
        }
        const auto* sent = std::get_if<Transmit>(&effect);
        // The greeting for a seed, whose ID is not known yet, holds only this node's own claim.
        return sent != nullptr && !sent->to.is_zero() && !machine.trusts(sent->to) &&
               !std::holds_alternative<trust::Message>(sent->message);
    });
}

placement::PeerChanged peer_change_of(const MemberChanged& changed) {
    const bool left_out =
        changed.exclusion == Exclusion::LeftOut && changed.after != Standing::Left;
    return {changed.node, changed.after, changed.announced, left_out,
            changed.exclusion == Exclusion::Revoked};
}

std::optional<trust::TicketChanged> ticket_change_of(const EntryChanged& changed) {
    const auto token = trust::parse_ticket_key(changed.key);
    if (!token) return std::nullopt;
    trust::TicketChanged out{.token = *token};
    if (!changed.winner.tombstone) out.value = changed.winner.body;
    return out;
}

// Returns true if no machine may see the input: it comes from a node that is not trusted, it awards
// an unknown job, or it is a write on an excluded node, which no other node would receive.
bool Agent::refuse_untrusted(const Input& input, Effects& out) {
    if (const auto* receive = std::get_if<Receive>(&input)) {
        if (receive->from == self_ || trust_.trusts(receive->from) ||
            std::holds_alternative<trust::Message>(receive->message)) {
            return trust_.list().exists() &&
                   awards_unknown_job(receive->message, placement_.view());
        }
        errands_.push_back(trust::Input{trust::Dropped{receive->from, receive->source}});
        return true;
    }
    if (const auto* probed = std::get_if<StreamProbed>(&input)) return !trust_.trusts(probed->peer);
    if (!trust_.is_excluded()) return false;
    if (const auto* write = std::get_if<ClientWrite>(&input)) {
        out.push_back(refusal_of_excluded_node(write->request, write->key));
        return true;
    }
    if (const auto* release = std::get_if<ClientRelease>(&input)) {
        out.push_back(refusal_of_excluded_node(release->request, {}));
        return true;
    }
    const auto* submitted = std::get_if<ClientJob>(&input);
    if (submitted == nullptr) return false;
    out.push_back(refusal_of_excluded_node(submitted->request, job::key_of(submitted->spec.name)));
    return true;
}

void Agent::carry(Instant now, const trust::Effect& effect, Effects& out) {
    const auto send = [&](const trust::Send& e) {
        const Endpoint* known = membership_.endpoint_of(e.to);
        const Endpoint& address = known != nullptr && !known->ip.empty() ? *known : e.source;
        if (e.to == self_ || address.ip.empty() || asks_absent_maker(e, membership_)) return;
        out.push_back(Transmit{e.to, address, Channel::Stream, e.message});
    };
    // Placement must not coordinate while all peers look unreachable because this node is excluded.
    // So it learns of the exclusion before the peers change, and of its end afterwards.
    const auto apply_list = [&] {
        const bool excluded = trust_.is_excluded();
        if (excluded) errands_.push_back(placement::Input{placement::SelfExcluded{true}});
        for (const auto& changed : membership_.step(now, restriction_of(trust_))) {
            carry(now, changed, out);
        }
        if (!excluded) errands_.push_back(placement::Input{placement::SelfExcluded{false}});
        if (excluded && SHOAL_MUTANT(OutMeansLeave)) {
            errands_.push_back(placement::Input{placement::Drain{}});
        }
    };
    std::visit(Overloaded{
                   [&](const trust::Send& e) { send(e); },
                   [&](const trust::Persist& e) {
                       out.push_back(Persist{agent_token(Owner::Trust, e.token), true, e.batch});
                   },
                   [&](const trust::Done& e) { out.push_back(e); },
                   [&](const trust::ListChanged& e) {
                       out.push_back(e);
                       apply_list();
                   },
               },
               effect);
}

}  // namespace shoal::agent
