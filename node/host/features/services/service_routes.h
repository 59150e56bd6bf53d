// The part of the API about services: who answers for them, and news of all that a node knows.
#pragma once

#include "node/api/endpoints/services.h"
#include "node/host/features/services/leases.h"
#include "node/host/router/typed_call.h"

#include <string>

namespace shoal::host {

void list_services(const CallOf<api::kListServices>& call);
void register_service(const CallOf<api::kRegisterService>& call);
void tell_health(const CallOf<api::kReportHealth>& call);
void deregister_service(const CallOf<api::kDeregisterService>& call);
void deregister_absent_service(const CallOf<api::kDeregisterAbsentService>& call);
void watch_registry(const CallOf<api::kWatch>& call);

[[nodiscard]] Leases& leases_of(const Call& call);

// The catalog's ID for the one in the path, which may be as a client of a compatible API sent it.
[[nodiscard]] std::string service_id(const Call& call);

// Answers the call once the database has the change to that service.
void confirm_service(const Call& call, const std::string& id);

}  // namespace shoal::host
