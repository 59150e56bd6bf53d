// Unknown parameters are ignored, but a client that asks for a dry run relies on nothing changing.
#pragma once

#include "node/platform/http/message.h"

#include <optional>

namespace shoal::host {

// Returns the refusal of a write whose query asks for a dry run, in any usual spelling.
[[nodiscard]] std::optional<http::Response> refuse_dry_run(const http::Request& request);

}  // namespace shoal::host
