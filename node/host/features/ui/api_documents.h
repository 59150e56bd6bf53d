// The OpenAPI documents that services declare with the label `shoal.openapi: [PORT]/PATH`.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host::ui {

void list_apis(const Call& call);

// The node of a replica fetches the document, at the declared path alone and without redirects.
void fetch_api(const Call& call);

}  // namespace shoal::host::ui
