// The inputs and effects of the trust machine.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/result.h"
#include "node/base/standing.h"
#include "trust/messages.h"
#include "trust/records.h"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::trust {

// ---- Requests of the driver. Each one that has a `request` number is answered by one Done.

// Signs the first epoch. This node is always among the members.
struct Secure {
    std::uint64_t request = 0;
    ClusterId cluster{};
    std::vector<NodeId> members{};
};

auto fields(Is<Secure> auto& v) {
    return std::tie(v.request, v.cluster, v.members);
}

// Signs an epoch that revokes nodes. Nodes that are in neither list are left out. It is the first
// epoch if the cluster has no member list yet.
struct Revoke {
    std::uint64_t request = 0;
    ClusterId cluster{};
    std::vector<NodeId> members{};
    std::vector<NodeId> revoked{};
};

auto fields(Is<Revoke> auto& v) {
    return std::tie(v.request, v.cluster, v.members, v.revoked);
}

// Replaces the list with a new line, whose only member is this node.
struct Recover {
    std::uint64_t request = 0;
    ClusterId line{};  // random
};

auto fields(Is<Recover> auto& v) {
    return std::tie(v.request, v.line);
}

// Admits a node that has proven its identity and its knowledge of the token's secret.
struct Redeem {
    std::uint64_t request = 0;
    TokenId token = 0;
    NodeId node{};
    bool is_dry_run = false;  // The token is checked, but not used.
};

auto fields(Is<Redeem> auto& v) {
    return std::tie(v.request, v.token, v.node, v.is_dry_run);
}

// Replaces the list with that of the seed that has admitted this node.
struct Adopt {
    std::uint64_t request = 0;
    std::vector<Signed> records{};
};

auto fields(Is<Adopt> auto& v) {
    return std::tie(v.request, v.records);
}

// The fingerprint that a peer has shown in a handshake.
struct Compared {
    NodeId peer{};
    Digest fingerprint{};
};

auto fields(Is<Compared> auto& v) {
    return std::tie(v.peer, v.fingerprint);
}

// Signs an epoch that leaves a node out. Unlike a revocation, it ends no token.
struct Remove {
    std::uint64_t request = 0;
    NodeId node{};
};

auto fields(Is<Remove> auto& v) {
    return std::tie(v.request, v.node);
}

using Request = std::variant<Secure, Revoke, Recover, Redeem, Adopt, Compared, Remove>;

// ---- Inputs from the agent

struct Start {};

struct Tick {};

struct Receive {
    NodeId from{};
    Endpoint source{};
    Message message{};
};

// The agent has dropped a message of another machine because its sender is not trusted.
struct Dropped {
    NodeId from{};
    Endpoint source{};
};

struct PeerChanged {
    NodeId peer{};
    Standing standing = Standing::Alive;
};

struct TicketChanged {
    TokenId token = 0;
    std::optional<Blob> value{};  // nothing: it was removed
};

struct Persisted {
    Token token = 0;
};

struct PersistFailed {
    Token token = 0;
    std::string why{};
};

using Input = std::variant<Start, Tick, Request, Receive, Dropped, PeerChanged, TicketChanged,
                           Persisted, PersistFailed>;

// ---- Effects

struct Send {
    NodeId to{};
    Endpoint source{};  // where to send it if the roster does not have the node; may be empty
    Message message{};
};

// Always synced.
struct Persist {
    Token token = 0;
    Batch batch{};
};

// Without an error, the change is on this node's disk.
struct Done {
    std::uint64_t request = 0;
    std::optional<Errc> error{};
    std::string why{};
};

auto fields(Is<Done> auto& v) {
    return std::tie(v.request, v.error, v.why);
}

// The list has changed, or the agent has started with one.
struct ListChanged {};

auto fields(Is<ListChanged> auto& /*v*/) {
    return std::tie();
}

using Effect = std::variant<Send, Persist, Done, ListChanged>;
using Effects = std::vector<Effect>;

}  // namespace shoal::trust
