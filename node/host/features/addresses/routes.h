// The routes under /v1/addresses.
#pragma once

#include "node/api/endpoints/addresses.h"
#include "node/host/router/typed_call.h"

namespace shoal::host::addresses {

[[nodiscard]] std::vector<api::FloatingAddress> view_all(const ClusterView& cluster);

void list_all(const CallOf<api::kListAddresses>& call);
void put_one(const CallOf<api::kPutAddress>& call);
void take_one(const CallOf<api::kTakeAddress>& call);
void delete_one(const CallOf<api::kRemoveAddress>& call);

}  // namespace shoal::host::addresses
