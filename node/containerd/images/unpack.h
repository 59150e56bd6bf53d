// Layers of an image become snapshots, one on top of the other.
#pragma once

#include "node/containerd/client/client.h"

#include <string>

namespace shoal::host::ctrd {

struct LayerToUnpack {
    oci::Descriptor blob{};
    std::string diff_id{};  // the digest of what it unpacks to
    std::string chain{};    // the snapshot's name
    std::string parent{};   // the snapshot below; empty for the first
};

// Does nothing if the snapshot is there. Full: it unpacks to more than the disk has room for, which
// ends it while others on that disk can still write.
[[nodiscard]] Awaitable<Result<void>> unpack_layer(Client client, LayerToUnpack layer);

// From here on the image of this configuration keeps the snapshot, and all below it.
[[nodiscard]] Awaitable<Result<void>> keep_snapshot(Client client, std::string configuration,
                                                    std::string chain);

}  // namespace shoal::host::ctrd
