// What clients of Eureka change in an instance. The node that holds the instance applies it.
#pragma once

#include "node/host/features/services/operations.h"
#include "node/platform/http/message.h"

#include <string>

namespace shoal::host::eureka {

struct InstanceChange {
    std::string kind{};         // "heartbeat", "override", "remove-override" or "metadata"
    http::Fields parameters{};  // of the client's query
};

// `id`: as the catalog has it. NotFound: the client has to register again. Malformed: names the
// parameter.
[[nodiscard]] OperationResult<void> apply_change(Leases& leases, const Caller& caller,
                                                 const std::string& id,
                                                 const InstanceChange& change);

}  // namespace shoal::host::eureka
