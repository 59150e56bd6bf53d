// Makes the runtime that the program hands to the daemon. Internals of this folder stay hidden
// behind it.
#pragma once

#include "node/containerd/parting.h"
#include "node/runtime/make_runtime.h"

namespace shoal::host::ctrd {

// Errors: the container network cannot be brought up, and why.
[[nodiscard]] Result<std::unique_ptr<Runtime>> make_containerd_runtime(asio::io_context& loop,
                                                                       const RuntimeBirth& birth,
                                                                       Runtime::Report report);

}  // namespace shoal::host::ctrd
