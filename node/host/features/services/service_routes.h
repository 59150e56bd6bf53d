// The part of the API about services: who answers for them, and news of all that a node knows.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void list_services(const Call& call);
void register_service(const Call& call);
void tell_health(const Call& call);
void deregister_service(const Call& call);
void change_eureka_instance(const Call& call);
void watch_registry(const Call& call);

}  // namespace shoal::host
