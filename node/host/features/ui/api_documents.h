// The OpenAPI documents that services declare with the label `shoal.openapi: [PORT]/PATH`.
#pragma once

#include "node/api/endpoints/ui.h"
#include "node/host/router/typed_call.h"

namespace shoal::host::ui {

void list_apis(const CallOf<api::kListApis>& call);

// The node of a replica fetches the document, at the declared path alone and without redirects.
void fetch_api(const CallOf<api::kFetchApi>& call);

}  // namespace shoal::host::ui
