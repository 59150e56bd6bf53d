// The part of the API about logins at registries: kept by the node that is asked and by one more,
// so that images can still be fetched once one of them is gone.
#pragma once

#include "node/api/endpoints/image_transfers.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void log_in(const CallOf<api::kPutLogin>& call);
void log_out(const CallOf<api::kRemoveLogin>& call);

}  // namespace shoal::host
