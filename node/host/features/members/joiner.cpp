#include "node/host/features/members/joiner.h"

#include "node/base/ascii.h"
#include "node/host/core/call_backs.h"
#include "node/host/core/node_names.h"
#include "node/host/core/own_address.h"
#include "node/host/core/peers.h"
#include "node/platform/identity/token.h"
#include "trust/codec.h"

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

OperationResult<JoinResult> join_result_of(const Result<Node::Entered>& entered) {
    if (!entered) return reject(entered.error());
    return JoinResult{entered->cluster, entered->changed, std::nullopt};
}

// Whether the node has started a list of its own with a recovery, and is still alone on it.
bool has_detached_itself(const Member* member) {
    if (member == nullptr) return false;
    const trust::MemberList& list = member->cluster().trust().list();
    return list.members().size() == 1 && list.is_member(member->cluster().self()) &&
           list.revoked().empty();
}

// Whether a newest epoch of the list has only removed nodes, and not this one.
bool ends_with_removal(const trust::MemberList& list, const NodeId& self) {
    return std::ranges::any_of(list.heads(), [&](const Digest& head) {
        const auto& stored = list.records().at(list.hashes().at(head));
        const auto record = trust::decode_record(stored.record.body.view());
        const auto* epoch = record ? std::get_if<trust::Epoch>(&record->change) : nullptr;
        return epoch != nullptr && epoch->revoked.empty() && !epoch->recovers &&
               std::ranges::contains(epoch->members, self);
    });
}

// A node that was cut off may have forgotten members that are alive. Its state would make the
// cluster treat their volumes as lost, and that state flows as soon as a seed admits the node.
OperationResult<void> check_forgotten_nodes(const ClusterView& cluster) {
    const trust::MemberList& list = cluster.trust().list();
    if (!ends_with_removal(list, cluster.self())) return {};
    for (const auto& member : cluster.membership().members()) {
        const NodeId& node = member.claim.about;
        if (member.standing != Standing::Left || list.history_of(node) == nullptr ||
            list.is_member(node) || list.revoked().contains(node))
            continue;
        return reject(Errc::Conflict,
                      "node " + display_name(cluster, node) +
                          " was forgotten on this node; if it is alive, joining again would make "
                          "the cluster treat its volumes as lost",
                      "run 'shoal reset' and then 'shoal join ADDR'; if the cluster has forgotten "
                      "that node too, add --force");
    }
    return {};
}

std::unexpected<OperationError> reject_unreachable(const trust::JoinReply& reply) {
    return reject(Errc::Unavailable,
                  "nothing was changed, because the seed cannot connect to this node: " +
                      in_one_line(reply.refusal),
                  "open that port for TCP and UDP; behind NAT, set the agent's --advertise to its "
                  "address in a VPN; or skip this check with 'shoal join --force'");
}

}  // namespace

void Joiner::join(const JoinRequest& request, const Callback& done) {
    if (call_) return done(reject(Errc::Unavailable, "this node is already joining a cluster"));
    if (!trust::is_join_token(request.token)) {
        if (!request.again) return join_with_shared_key(request, done);
        return done(reject(Errc::Malformed,
                           "joining again requires a token that starts with \"shoal2-\"",
                           "run 'shoal token' on a member"));
    }
    const auto token = trust::parse_join_token(request.token);
    if (!token) return done(reject(token.error()));
    const auto is_needed = needs_admission(request, token->cluster);
    if (!is_needed) return done(reject(is_needed.error()));
    if (!*is_needed) return done(join_result_of(node_.reconnect(token->cluster, request.seeds)));
    if (node_.member() != nullptr && !request.force) {
        const auto safe = check_forgotten_nodes(node_.member()->cluster());
        if (!safe) return done(std::unexpected{safe.error()});
    }
    auto signer = node_.identity();
    if (!signer) return done(reject(signer.error()));
    options_ = call_options(request, *token);
    done_ = done;
    identity_ = signer->id();
    call_seeds(std::move(*signer));
}

// A node that joins again cannot be called back, because its member has the port.
TokenCall::Options Joiner::call_options(const JoinRequest& request,
                                        const trust::JoinToken& token) const {
    TokenCall::Options out{token, request.seeds, {node_.options().bind, node_.options().port}};
    if (request.force || node_.member() != nullptr) return out;
    out.own_address = [this, seeds = request.seeds] {
        return find_own_address(node_.options(), seeds, "");
    };
    return out;
}

// Only a failed call back prevents this join: the seeds may not be running yet.
void Joiner::join_with_shared_key(const JoinRequest& request, const Callback& done) {
    const auto proceed = [this, request, done] {
        done(join_result_of(node_.join(request.seeds, request.token)));
    };
    const auto shared = parse_token(request.token);
    auto signer = SodiumSigner::from_seed(Secret::random(SodiumSigner::kSeedBytes));
    if (!shared || !signer || request.force ||
        !needs_admission(request, shared->cluster).value_or(false)) {
        return proceed();
    }
    trust::JoinToken token{.cluster = shared->cluster, .id = kSharedKeyTokenId};
    std::copy_n(shared->key.view().begin(), token.secret.size(), token.secret.begin());
    call_ =
        std::make_unique<TokenCall>(loop_, call_options(request, token), std::move(*signer),
                                    [this, proceed, done](const Result<trust::JoinReply>& reply) {
                                        call_.reset();
                                        if (reply && reply->is_unreachable)
                                            return done(reject_unreachable(*reply));
                                        proceed();
                                    });
}

// False: the node is a member already, or is in another cluster.
OperationResult<bool> Joiner::needs_admission(const JoinRequest& request,
                                              const ClusterId& cluster) const {
    for (const auto& seed : request.seeds) {
        if (const auto at = parse_host_port(seed, kDefaultPort); !at) return reject(at.error());
    }
    const Member* member = node_.member();
    if (member != nullptr && node_.cluster() != cluster) return false;
    if (member != nullptr && !request.again) {
        if (!member->peers().trust().is_excluded()) return false;
        return reject(Errc::Conflict, "this node is in that cluster, but is not a member",
                      "sudo shoal join --again ADDR");
    }
    if (node_.leaving()) return reject(Errc::Conflict, "this node is leaving its cluster");
    if (!request.seeds.empty()) return true;
    return reject(Errc::Malformed, "seeds: at least one HOST or HOST:PORT");
}

void Joiner::call_seeds(SodiumSigner signer) {
    call_ = std::make_unique<TokenCall>(
        loop_, options_, std::move(signer),
        [this](const Result<trust::JoinReply>& reply) { on_reply(reply); });
}

// The new key stays in memory until a seed has admitted it. A revoked node gets none after a
// recovery, because it has accepted writes since, such as the removal of all its jobs.
void Joiner::on_reply(const Result<trust::JoinReply>& reply) {
    call_.reset();
    const bool is_detached = has_detached_itself(node_.member());
    if (reply && reply->is_revoked && new_identity_.empty() && !is_detached) {
        new_identity_ = Secret::random(SodiumSigner::kSeedBytes);
        auto signer = SodiumSigner::from_seed(new_identity_);
        if (signer) return call_seeds(std::move(*signer));
    }
    const Callback done = std::exchange(done_, {});
    if (!reply) {
        const bool is_refused = reply.error().code == Errc::Denied;
        done(reject(reply.error().code, reply.error().detail,
                    is_refused ? "run 'shoal token' on a member for a valid token"
                               : "check the addresses, and that the port is open; then try again"));
    } else if (reply->is_unreachable) {
        done(reject_unreachable(*reply));
    } else if (reply->is_revoked && is_detached) {
        done(reject(Errc::Conflict,
                    "this node was revoked and detached with 'shoal cluster recover', so the "
                    "changes that were made on it must not reach the cluster",
                    "shoal reset, and then shoal join ADDR"));
    } else if (reply->is_revoked) {
        done(reject(Errc::Denied, "the seed refuses this node as revoked"));
    } else {
        enter(*reply, done);
    }
    options_ = {};
    new_identity_ = Secret{};
}

// No message arrives between the start of the member and its adoption of the list.
void Joiner::enter(const trust::JoinReply& reply, const Callback& done) {
    JoinResult result{options_.token.cluster, true, std::nullopt};
    if (!new_identity_.empty()) result.previous_id = identity_;
    const auto entered =
        node_.enter_admitted(Membership{result.cluster, "", Secret{reply.cluster_key.view()}},
                             options_.seeds, new_identity_);
    if (!entered) return done(reject(entered.error()));
    node_.member()->peers().trust().request(trust::Adopt{.records = reply.records},
                                            [done, result](const Result<void>& adopted) {
                                                if (!adopted) return done(reject(adopted.error()));
                                                done(result);
                                            });
}

}  // namespace shoal::host
