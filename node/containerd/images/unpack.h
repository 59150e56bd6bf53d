// Layers of an image become snapshots, one on top of the other.
//
// containerd records a snapshot durably, but leaves its files to the kernel, so a power cut can
// empty them. A snapshot therefore counts only with a label, which it gets after a sync.
#pragma once

#include "node/containerd/client/client.h"
#include "node/platform/sys/disks.h"

#include <memory>
#include <string>

namespace shoal::host::ctrd {

struct LayerToUnpack {
    oci::Descriptor blob{};
    std::string diff_id{};  // the digest of what it unpacks to
    std::string chain{};    // the digest of this layer and those below it
    std::string parent{};   // the snapshot below; empty for the first
};

// The name of the durable snapshot of a chain of layers; empty if there is none.
[[nodiscard]] Awaitable<Result<std::string>> durable_snapshot(Client client, std::string chain);

// Returns the name of the layer's durable snapshot, and makes it if necessary. A snapshot without
// the label is compared with the layer's blob, and replaced if they differ. `client` needs a lease.
// Full: it unpacks to more than the disk has room for, which ends it while others on that disk can
// still write.
[[nodiscard]] Awaitable<Result<std::string>> unpack_layer(Client client,
                                                          std::shared_ptr<Disks> disks,
                                                          LayerToUnpack layer);

// From here on the image of this configuration keeps the snapshot, and all below it.
[[nodiscard]] Awaitable<Result<void>> keep_snapshot(Client client, std::string configuration,
                                                    std::string snapshot);

}  // namespace shoal::host::ctrd
