// Blobs read out of containerd's own files. Asking containerd for them takes several times the
// work, which counts where many nodes want an image at once.
#pragma once

#include "node/containerd/common/site.h"

#include <cstddef>
#include <cstdint>
#include <string>

namespace shoal::host::ctrd {

// Finds containerd's root folder in the paths of its mounts; empty if it is in none of them.
[[nodiscard]] std::string storage_of(const Mounts& mounts);

// Makes `site.storage` known, if it can be.
[[nodiscard]] Awaitable<void> learn_storage(Site& site);

// Reads up to `size` bytes; fewer at the blob's end, none behind it.
[[nodiscard]] Awaitable<Result<std::string>> read_piece(Site& site, std::string digest,
                                                        std::uint64_t offset, std::size_t size);

}  // namespace shoal::host::ctrd
