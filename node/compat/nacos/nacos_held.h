// The instances that gRPC connections have registered. Each belongs to the connection that
// registered it last, which renews its lease. The leases outlive this object, and so a restart.
#pragma once

#include "node/compat/nacos/nacos_naming.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::host::nacos {

using ConnectionId = std::uint64_t;

class HeldInstances {
public:
    // These two respond. They concern all instances of the connection in the call's service.
    void replace(const FaceCall& call, ConnectionId connection,
                 std::vector<catalog::Registration> instances);
    void deregister(const FaceCall& call, ConnectionId connection);

    // Returns false if this node no longer has all of the leases.
    [[nodiscard]] bool renew(const FaceCall& call, ConnectionId connection) const;
    // Registers those again that no node has, as a beat does over HTTP.
    void restore(const FaceCall& call, ConnectionId connection);
    // Removes the leases that this node has. The client may have moved the others.
    void release(const FaceCall& call, ConnectionId connection) const;
    void forget(ConnectionId connection);

private:
    struct Held {
        ConnectionId connection = 0;
        ServiceName service{};
        catalog::Registration what{};
    };

    [[nodiscard]] std::vector<std::string> ids_of(ConnectionId connection,
                                                  const ServiceName* service = nullptr) const;

    std::map<std::string, Held> all_;  // by the ID of the lease
};

}  // namespace shoal::host::nacos
