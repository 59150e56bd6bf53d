// Who may change what. Every write passes allow(), which also logs it: the router calls it for each
// request that is not a read, and each operation calls it, whichever API the request came through.
#pragma once

#include "node/host/core/operation.h"
#include "node/host/http/message.h"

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
    std::shared_ptr<RequestAudit> audit{};  // collects the changes for the audit log; may be null

    // Whoever may use the UNIX socket counts as root on this node.
    [[nodiscard]] bool is_trusted() const { return std::holds_alternative<http::UnixPeer>(peer); }

    [[nodiscard]] bool is_node() const { return std::holds_alternative<http::RelayPeer>(peer); }
};

// The callers that an object is open to.
enum class Audience : std::uint8_t {
    Anybody,
    Clients,  // not other nodes
    Socket,   // the users of the UNIX socket
    Owner,    // of those, root and the user that runs the agent
};

struct AccessObject {
    std::string path{};  // its path in shoal's own API, such as "/v1/kv/color"
    Audience audience = Audience::Anybody;
    // The request is a heartbeat that is not known to change anything. It is logged at debug level.
    bool is_heartbeat = false;
};

// Decides whether the caller may do that, and logs it. `verb` is the method that does it in shoal's
// own API. Denied: the caller may not.
[[nodiscard]] OperationResult<void> allow(const Caller& caller, std::string_view verb,
                                          const AccessObject& object);

}  // namespace shoal::host
