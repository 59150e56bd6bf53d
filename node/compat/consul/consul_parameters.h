// The parameters that every endpoint of Consul's API takes.
#pragma once

#include "node/compat/face.h"

#include <optional>
#include <string_view>

namespace shoal::host::consul {

// The answer if one of them is malformed, or asks for something that this cluster does not have.
[[nodiscard]] std::optional<http::Response> refuse_parameters(const FaceCall& call);

// The same call, whose answer obeys `pretty` and names the parameters that had no effect. `own`
// lists those of the endpoint, separated by spaces.
[[nodiscard]] FaceCall with_parameters(const FaceCall& call, std::string_view own);

}  // namespace shoal::host::consul
