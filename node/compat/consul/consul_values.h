// The key-value calls of Consul, on the values of `shoal kv`.
#pragma once

#include "node/compat/face.h"

#include <string>

namespace shoal::host::consul {

// `key`: what stands behind /v1/kv/.
void answer_values(const FaceCall& call, const std::string& key);

}  // namespace shoal::host::consul
