// Joins this node to a cluster with either kind of token. A token of a cluster with a member list
// is redeemed first, so a refusal leaves the node as it was.
#pragma once

#include "node/host/core/node.h"
#include "node/host/core/operation.h"
#include "node/host/core/token_call.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

struct JoinRequest {
    std::vector<std::string> seeds{};
    std::string token{};
    bool again = false;  // A node that is in the cluster replaces its list with the seed's.
    bool force = false;  // The seed does not test whether it can reach this node.
};

struct JoinResult {
    ClusterId cluster{};
    bool changed = false;                 // false: the node was a member already
    std::optional<NodeId> previous_id{};  // its revoked identity, if it has got a new one
};

class Joiner {
public:
    // Called once, at once or later. Unavailable: the same request may succeed later.
    using Callback = std::function<void(const OperationResult<JoinResult>&)>;

    // The node must outlive the joiner.
    Joiner(asio::io_context& loop, Node& node) : loop_(loop), node_(node) {}

    void join(const JoinRequest& request, const Callback& done);

private:
    [[nodiscard]] OperationResult<bool> needs_admission(const JoinRequest& request,
                                                        const ClusterId& cluster) const;
    [[nodiscard]] TokenCall::Options call_options(const JoinRequest& request,
                                                  const trust::JoinToken& token) const;
    void join_with_shared_key(const JoinRequest& request, const Callback& done);
    void call_seeds(SodiumSigner signer);
    void on_reply(const Result<trust::JoinReply>& reply);
    void enter(const trust::JoinReply& reply, const Callback& done);

    asio::io_context& loop_;
    Node& node_;
    // These describe the join that is in progress while `call_` exists.
    TokenCall::Options options_;
    Callback done_;
    NodeId identity_;
    Secret new_identity_;  // the seed of a key, once the present one turns out to be revoked
    std::unique_ptr<TokenCall> call_;
};

}  // namespace shoal::host
