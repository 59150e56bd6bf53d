// Which variants of an image are complete in containerd's content store.
#pragma once

#include "node/containerd/client/client.h"
#include "node/runtime/images.h"

#include <string>

namespace shoal::host::ctrd {

// Describes the variant that a node of that architecture would run, without its names.
// NotFound: there is no such variant, or a part of it is missing.
[[nodiscard]] Awaitable<Result<HeldImage>> read_variant(const Client& client, std::string digest,
                                                        std::string architecture);

// The same for all complete variants together. NotFound: there is none.
[[nodiscard]] Awaitable<Result<HeldImage>> read_variants(const Client& client, std::string digest);

}  // namespace shoal::host::ctrd
