// The part of the API about services: who answers for them, and news of all that a node knows.
#pragma once

#include "node/host/features/services/leases.h"
#include "node/host/router/call.h"

#include <string>

namespace shoal::host {

void list_services(const Call& call);
void register_service(const Call& call);
void tell_health(const Call& call);
void deregister_service(const Call& call);
void deregister_absent_service(const Call& call);
void watch_registry(const Call& call);

[[nodiscard]] Leases& leases_of(const Call& call);

// The catalog's ID for the one in the path, which may be as a client of a compatible API sent it.
[[nodiscard]] std::string service_id(const Call& call);

// Answers the call once the database has the change to that service.
void confirm_service(const Call& call, const std::string& id);

}  // namespace shoal::host
