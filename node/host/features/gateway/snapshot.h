// All that the gateway needs of the cluster state at one moment. The loop copies it, and a thread
// turns it into HAProxy's configuration.
#pragma once

#include "node/gateway/certificates.h"
#include "node/gateway/render.h"
#include "node/host/core/member.h"

#include <map>
#include <string>

namespace shoal::host::gateway {

struct Snapshot {
    WallTime now{};
    shoal::gateway::Wanted wanted{};
    std::map<std::string, Result<std::string>> auth_secrets{};  // by the ID of the entry
    std::map<std::string, shoal::gateway::WantedCertificate> certificates{};  // by host
    std::map<std::string, Result<std::string>> pems{};  // by host, except those of the cluster's CA
    std::string ca{};
    std::string account_key{};
    WallTime outdated_at{};  // when a block ends, or at the latest in an hour
};

[[nodiscard]] Snapshot take_snapshot(const Member& member);

}  // namespace shoal::host::gateway
