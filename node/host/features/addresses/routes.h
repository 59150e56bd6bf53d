// The routes under /v1/addresses.
#pragma once

#include "node/api/responses/addresses.h"
#include "node/host/router/call.h"

namespace shoal::host::addresses {

[[nodiscard]] std::vector<api::FloatingAddress> view_all(const ClusterView& cluster);

void list_all(const Call& call);
void put_one(const Call& call);
void take_one(const Call& call);
void delete_one(const Call& call);

}  // namespace shoal::host::addresses
