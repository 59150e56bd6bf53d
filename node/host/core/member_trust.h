// Connects the member list to the transport: it supplies the keys and the hooks of the handshake,
// answers the holders of join tokens, and passes requests to the trust machine.
#pragma once

#include "node/platform/net/keyring.h"
#include "node/platform/net/transport_types.h"
#include "node/platform/sys/pipe.h"
#include "node/platform/sys/secret.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace shoal::host {

class MemberTrust final : public KeyRing {
public:
    struct Dependencies {
        const Signer& signer;  // must outlive this object
        std::function<const ClusterView&()> cluster{};
        std::function<void(agent::Input)> feed{};
    };

    // `expects_list`: the node has had a member list, so it trusts nobody while it has none.
    MemberTrust(const Secret& cluster_key, bool expects_list, Dependencies dependencies);

    [[nodiscard]] Named key_for(const NodeId& peer) const override;
    // The key of a join token is valid until the next call.
    [[nodiscard]] const TransportKey* find(std::uint32_t id) const override;

    // The secret behind that key; empty if find() returns null.
    [[nodiscard]] Secret secret_of(std::uint32_t id) const;

    [[nodiscard]] TrustHooks hooks() const;

    [[nodiscard]] bool expects_list() const { return expects_list_; }

    [[nodiscard]] bool has_lost_list() const { return expects_list_ && !machine().list().exists(); }

    // Whether the node is revoked, is left out, or has lost its list.
    [[nodiscard]] bool is_excluded() const { return has_lost_list() || machine().is_excluded(); }

    // Called once, at once or later, unless the node leaves its cluster first.
    using Completion = std::function<void(const Result<void>&)>;

    // Sets the field `request`, and feeds the request to the agent.
    template <class Change>
    void request(Change change, Completion done) {
        waiting_[++last_request_] = std::move(done);
        change.request = last_request_;
        dependencies_.feed(trust::Request{std::move(change)});
    }

    void complete(const trust::Done& done);

    // Admits a node that has proven its key and the token's secret, and sends it the result.
    void redeem(trust::TokenId token, const PublicKey& identity, std::shared_ptr<Pipe> pipe);

private:
    [[nodiscard]] const trust::Trust& machine() const { return dependencies_.cluster().trust(); }

    [[nodiscard]] bool accept_summary(const NodeId& peer, ByteView summary) const;
    [[nodiscard]] std::vector<Bytes> missing_records(ByteView summary) const;
    [[nodiscard]] bool accept_records(ByteView bytes) const;
    [[nodiscard]] trust::JoinReply reply_to(const NodeId& node, const Result<void>& admitted) const;

    Secret cluster_key_;
    TransportKey transport_key_;
    bool expects_list_;
    Dependencies dependencies_;
    mutable Secret token_secret_;  // of the token that was used last
    mutable std::optional<TransportKey> token_key_;
    std::uint64_t last_request_ = 0;
    std::map<std::uint64_t, Completion> waiting_;
};

}  // namespace shoal::host
