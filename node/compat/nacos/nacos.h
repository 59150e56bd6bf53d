// The HTTP API of Nacos 1: registration, discovery, and configuration with long polling.
// nacos_server.h serves the same operations over gRPC.
#pragma once

#include "node/compat/face.h"

#include <string>

namespace shoal::host {

extern const Face kNacosFace;

void answer_nacos(const FaceCall& call);

// The access token of a request. Nacos clients send it in the query or in a form, as `accessToken`
// or as `password`.
[[nodiscard]] std::string nacos_token(const http::Request& request);

}  // namespace shoal::host
