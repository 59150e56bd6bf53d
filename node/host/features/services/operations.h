// Registers services with this node and changes them, for any API. An ID is the catalog's. An
// operation takes effect at once, and kept.h waits until the database has it.
#pragma once

#include "node/catalog/registration.h"
#include "node/host/core/access.h"
#include "node/host/features/services/leases.h"

#include <cstddef>
#include <string>

namespace shoal::host::services {

// Denied: the caller has a service token, and another caller has registered the service.
[[nodiscard]] OperationResult<void> check_owner(const Caller& caller,
                                                const catalog::Registration& registration);

// Registers a service or changes it, and returns its ID. See Leases::take for the errors.
[[nodiscard]] OperationResult<std::string> add(Leases& leases, const Caller& caller,
                                               catalog::Registration registration);

// The next three return NotFound if the service is not registered with this node.
[[nodiscard]] OperationResult<void> remove(Leases& leases, const Caller& caller,
                                           const std::string& id);

// Takes a heartbeat for the check at that index among the service's checks.
[[nodiscard]] OperationResult<void> report_health(Leases& leases, const Caller& caller,
                                                  const std::string& id,
                                                  const catalog::CheckResult& result,
                                                  std::size_t check = 0);

[[nodiscard]] OperationResult<void> set_maintenance(Leases& leases, const Caller& caller,
                                                    const std::string& id, bool on,
                                                    const std::string& reason);

// Removes a service that an unreachable node holds. Unavailable: this node has no room to record
// it.
[[nodiscard]] OperationResult<void> revoke(Leases& leases, const Caller& caller,
                                           const catalog::Registration& registration);

}  // namespace shoal::host::services
