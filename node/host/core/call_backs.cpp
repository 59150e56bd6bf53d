#include "node/host/core/call_backs.h"

#include "node/host/core/token_call.h"
#include "node/platform/net/transport.h"
#include "node/platform/sys/address.h"
#include "trust/codec.h"

namespace shoal::host {
namespace {

constexpr std::size_t kCallBacksMax = 64;
constexpr std::chrono::seconds kCallBackTimeout{7};
constexpr std::size_t kCallBackAddressMax = 80;

void send_join_reply(const std::shared_ptr<Pipe>& pipe, const trust::JoinReply& reply) {
    pipe->write(trust::encode_join_reply(reply),
                [pipe](const Result<void>& /*written*/) { pipe->finish(); });
}

}  // namespace

struct CallBacks::Pending : std::enable_shared_from_this<Pending> {
    Pending(CallBacks& owner, std::uint32_t token)
        : keys(token, owner.trust_.secret_of(token)),
          transport(owner.loop_, owner.config_, keys, owner.signer_, TransportEvents{}),
          alarm(owner.loop_) {}

    JoinTokenKeyRing keys;
    Transport transport;
    Alarm alarm;
    NodeId node{};
    std::function<void(const trust::JoinReply&)> done{};
};

void CallBacks::begin(std::uint32_t token, const PublicKey& identity,
                      const std::shared_ptr<Pipe>& pipe) {
    const NodeId node = signer_.id_of(identity);
    const auto checked = [this, token, identity, node, pipe](const Result<void>& valid) {
        // This reports why the token is refused.
        if (!valid || trust_.find(token) == nullptr) return trust_.redeem(token, identity, pipe);
        if (pending_.size() >= kCallBacksMax) {
            return send_join_reply(pipe,
                                   {.refusal = "too many nodes are joining", .may_retry = true});
        }
        const auto call = *pending_.insert(std::make_shared<Pending>(*this, token)).first;
        call->node = node;
        call->done = [this, token, identity, pipe](const trust::JoinReply& reply) {
            if (!reply.refusal.empty() || token == kSharedKeyTokenId) {
                return send_join_reply(pipe, reply);
            }
            trust_.redeem(token, identity, pipe);
        };
        finish(*call,
               {.refusal = "it has not received this node's address in time", .may_retry = true},
               kCallBackTimeout);
        pipe->read([this, weak = std::weak_ptr{call}](const Result<Bytes>& address) {
            if (const auto open = weak.lock()) connect(open, address);
        });
    };
    if (token == kSharedKeyTokenId) return checked({});
    trust_.request(trust::Redeem{.token = token, .node = node, .is_dry_run = true}, checked);
}

void CallBacks::connect(const std::shared_ptr<Pending>& call, const Result<Bytes>& address) {
    const bool fits = address && address->size() <= kCallBackAddressMax;
    const auto at = parse_endpoint(fits ? to_text(*address) : "", kDefaultPort);
    if (!at) return finish(*call, {.refusal = "it cannot read this node's address"});
    call->transport.open_relay(
        call->node, *at,
        [this, weak = std::weak_ptr{call}](const Result<std::shared_ptr<Pipe>>& opened) {
            const auto open = weak.lock();
            if (!open) return;
            if (opened) return finish(*open, {});
            const bool is_other = opened.error().code == Errc::Denied;
            finish(*open, {.refusal = is_other ? "another node answers at its address"
                                               : opened.error().detail,
                           .is_unreachable = true});
        });
}

// Replaces an earlier result that is not due yet. A transport must not be destroyed in one of its
// callbacks, so this never acts at once.
void CallBacks::finish(Pending& call, const trust::JoinReply& reply, Duration after) {
    call.alarm.set_in(after, [this, &call, reply] {
        pending_.extract(call.shared_from_this()).value()->done(reply);
    });
}

}  // namespace shoal::host
