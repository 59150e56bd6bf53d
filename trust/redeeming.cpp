// Redeeming a join token. The seed signs the admission, unless the token has limited uses: then its
// maker signs, so that one node counts all uses. The signer stores an admission before anybody else
// learns of it, because a crash would otherwise give the use back.
#include "node/base/mutant.h"
#include "trust/codec.h"
#include "trust/trust.h"

#include <utility>

namespace shoal::trust {
namespace {

constexpr std::size_t kRedemptionsMax = 1024;

Error error_of(Refusal refusal) {
    switch (refusal) {
        case Refusal::NotMember:
            return {Errc::Refused, "the seed is not on a member list; use another seed"};
        case Refusal::UnknownToken:
            return {Errc::Denied,
                    "the join token was removed, or is older than a revocation or than the "
                    "'node forget' that has ended it for this node; create a new one"};
        case Refusal::Expired:
            return {Errc::Denied, "the join token has expired; create a new one"};
        case Refusal::UsedUp:
            return {Errc::Denied, "the join token has no uses left; create a new one"};
        case Refusal::Revoked:
            return {Errc::Denied, "the key of the joining node was revoked; it needs a new key"};
        case Refusal::NotStored:
            return {Errc::Full,
                    "the admission cannot be stored: a disk or the member list is full"};
        case Refusal::Unavailable:
        case Refusal::None:
            break;
    }
    return {Errc::Unavailable,
            "the node that has to confirm the join token is busy or unreachable; try again on "
            "this node, because the token may already count it"};
}

}  // namespace

Refusal Trust::judge(const std::optional<IssuedTicket>& issued, const NodeId& node) const {
    if (!list_.is_member(self_)) return Refusal::NotMember;
    if (!issued) return Refusal::UnknownToken;
    if (issued->ticket.is_expired(wall_)) return Refusal::Expired;
    if (list_.revoked().contains(node)) return Refusal::Revoked;
    // A node that was taken off the list knows all tokens of its time.
    const bool was_removed = list_.history_of(node) != nullptr && !list_.is_member(node);
    if (was_removed && !issued->is_current && !SHOAL_MUTANT(RemovedNodeKeepsToken)) {
        return Refusal::UnknownToken;
    }
    const bool is_used_up = issued->ticket.uses != 0 && issued->used >= issued->ticket.uses;
    if (is_used_up && !list_.admitted_with(issued->token).contains(node)) return Refusal::UsedUp;
    const bool is_busy = pending_.size() + forwarded_.size() >= kRedemptionsMax;
    return is_busy ? Refusal::Unavailable : Refusal::None;
}

void Trust::redeem(Instant now, const Redeem& request, Effects& out) {
    const Pending pending{.request = request.request, .admits = request.node};
    const auto issued = tickets_.find(request.token, signer_);
    const Refusal refusal = judge(issued, request.node);
    if (refusal != Refusal::None) return answer(pending, refusal, out);
    if (request.is_dry_run) return answer({.request = request.request}, refusal, out);
    if (issued->ticket.uses == 0 || issued->maker == self_ || list_.is_member(request.node)) {
        return admit(request.token, pending, out);
    }
    forwarded_[request.request] = {issued->maker, request.node, now + kMakerTimeout};
    out.push_back(Send{.to = issued->maker,
                       .message = AdmissionRequest{request.request, request.token, request.node}});
}

void Trust::hear(const NodeId& seed, const AdmissionRequest& request, Effects& out) {
    if (!list_.is_member(seed)) return;
    const Pending pending{.request = request.request, .admits = request.node, .seed = seed};
    auto issued = tickets_.find(request.token, signer_);
    if (issued && issued->maker != self_) issued.reset();
    const Refusal refusal = judge(issued, request.node);
    if (refusal != Refusal::None) return answer(pending, refusal, out);
    admit(request.token, pending, out);
}

void Trust::hear(const NodeId& maker, const AdmissionReply& reply, Effects& out) {
    const auto found = forwarded_.find(reply.request);
    if (found == forwarded_.end() || found->second.maker != maker) return;
    Pending pending{.request = reply.request, .admits = found->second.node};
    forwarded_.erase(found);
    if (reply.refusal != Refusal::None) return answer(pending, reply.refusal, out);
    if (reply.admission) take(std::vector<Signed>(1, *reply.admission), out);
    pending.version = writer_.version();
    pending_.push_back(pending);
}

void Trust::admit(TokenId token, Pending pending, Effects& out) {
    if (!list_.is_member(*pending.admits)) {
        const Signed record = sign_record({.line = list_.line(),
                                           .after = list_.heads(),
                                           .change = Admission{*pending.admits, token}},
                                          signer_);
        if (list_.accept(record, wall_, signer_) != Acceptance::Accepted) {
            return answer(pending, Refusal::NotStored, out);
        }
        exchange_.withhold(list_.records().size() - 1);
        list_changed(out);
    }
    pending.version = writer_.version();
    pending_.push_back(pending);
}

void Trust::answer(const Pending& pending, Refusal refusal, Effects& out) const {
    // An epoch may have overtaken the admission.
    if (refusal == Refusal::None && pending.admits && !list_.is_member(*pending.admits)) {
        refusal = Refusal::Unavailable;
    }
    if (pending.seed) {
        AdmissionReply reply{.request = pending.request, .refusal = refusal};
        const auto* history = list_.history_of(*pending.admits);
        if (refusal == Refusal::None && history != nullptr && history->admission) {
            reply.admission = list_.records()[*history->admission].record;
        }
        out.push_back(Send{.to = *pending.seed, .message = std::move(reply)});
    } else if (refusal == Refusal::None) {
        out.push_back(Done{.request = pending.request});
    } else {
        Error error = error_of(refusal);
        out.push_back(Done{pending.request, error.code, std::move(error.detail)});
    }
}

}  // namespace shoal::trust
