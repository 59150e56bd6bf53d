// Blobs read from containerd's own files, and moved among them. Passing their content through
// containerd takes several times the work, which counts where many nodes want an image at once.
#pragma once

#include "node/containerd/common/site.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace shoal::host::ctrd {

// Finds containerd's root folder in the paths of its mounts; empty if it is in none of them.
[[nodiscard]] std::string storage_of(const Mounts& mounts);

// The path of a blob in the content store below that root; empty if it is unknown.
[[nodiscard]] std::string path_in_store(const std::string& storage, const std::string& digest);

// Asks containerd for its root folder; empty if that cannot be found.
[[nodiscard]] Awaitable<std::string> find_storage(Client client);

// Makes `site.storage` known, if it can be.
[[nodiscard]] Awaitable<void> learn_storage(Site& site);

// Call this before an image gets a name. containerd 1.6 syncs a new blob, but not its directory.
[[nodiscard]] Awaitable<Result<void>> sync_blobs(std::shared_ptr<Disks> disks, std::string storage);

// Reads up to `size` bytes; fewer at the blob's end, none behind it.
[[nodiscard]] Awaitable<Result<std::string>> read_piece(Site& site, std::string digest,
                                                        std::uint64_t offset, std::size_t size);

// Moves a file whose digest has been verified into the content store, and registers it with
// `client`. If that fails, as between file systems, the caller must send the content instead, from
// a descriptor that it has opened before: the file may be gone.
[[nodiscard]] Awaitable<Result<void>> move_into_store(Site& site, const Client& client,
                                                      oci::Descriptor blob, std::string file);

}  // namespace shoal::host::ctrd
