// Who may do what. Every request of every API passes allow(), and each operation calls it again for
// the object that it changes. It applies the policy of node/access/policy.h and the rules of the
// listener, and logs writes and refusals.
#pragma once

#include "node/access/grant.h"
#include "node/access/ownership.h"
#include "node/api/endpoint.h"
#include "node/host/core/operation.h"
#include "node/platform/http/message.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

namespace shoal::host {

class RequestAudit;

// The sender of one request, and the listener at which it arrived.
struct Caller {
    http::Peer peer{};        // a user of the UNIX socket, a TCP address, or another node
    std::string_view face{};  // the compatible API; empty for shoal's own API
    bool read_only = false;   // the listener accepts no writes
    // The last line that allow() has logged, so that a request that passes it twice is logged once.
    mutable std::string logged{};
    bool has_token = false;  // an access token, or the API token
    access::Grant grant{};
    std::shared_ptr<RequestAudit> audit{};  // collects the changes for the audit log; may be null
    bool renews_only = false;  // its service token has ended, and may only send heartbeats

    // Whoever uses the UNIX socket without a token counts as root on this node.
    [[nodiscard]] bool is_trusted() const {
        return !has_token && std::holds_alternative<http::UnixPeer>(peer);
    }

    [[nodiscard]] bool is_node() const { return std::holds_alternative<http::RelayPeer>(peer); }
};

// The callers that an object is open to.
enum class Audience : std::uint8_t {
    Anybody,
    Clients,  // not other nodes
    Socket,   // the users of the UNIX socket
    Owner,    // of those, root and the user that runs the agent
    Peers,    // other nodes, on their own behalf
};

struct AccessObject {
    std::string path{};  // its path in shoal's own API, such as "/v1/kv/color"
    Audience audience = Audience::Anybody;
    // The request is a heartbeat that is not known to change anything. It is logged at debug level.
    bool is_heartbeat = false;
    bool is_unknown_route = false;  // this node has no endpoint for the request
    std::string_view project{};     // the project that the request names, if it is not in the path
    bool is_face_path = false;      // `path` is instead the one that a compatible API has received
    // Without the cluster, only admin may use jobs and volumes.
    const ClusterView* cluster = nullptr;
    const job::Spec* spec = nullptr;  // the job that is to be written
};

// Decides whether the caller may do the work of that endpoint, and logs it. `name` is the parameter
// of its path, and `object` needs no path. Denied: the caller may not.
[[nodiscard]] OperationResult<void> allow(const Caller& caller, const api::Operation& operation,
                                          std::string_view name, AccessObject object = {});

// The same for the path of a compatible API, or an unknown route. Any other path is denied.
[[nodiscard]] OperationResult<void> allow(const Caller& caller, std::string_view verb,
                                          const AccessObject& object);

// The key in the cluster state whose value is the project that owns the volume.
[[nodiscard]] std::string volume_owner_key(const std::string& volume);

// `view` takes the place of the cluster's own.
[[nodiscard]] access::Inventory inventory_of(const ClusterView& cluster,
                                             const placement::View* view = nullptr);

}  // namespace shoal::host
