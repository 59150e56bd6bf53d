// Images as containers need them: found by name, unpacked, described.
#pragma once

#include "node/containerd/client/client.h"
#include "node/platform/sys/disks.h"

#include <memory>
#include <string>

namespace shoal::host::ctrd {

struct Image {
    std::string name{};      // as the store has it
    std::string manifest{};  // digest
    oci::ImageConfig config{};
    // The chain of all its layers, or their snapshot once that is known; empty if it has no layer.
    std::string top{};
};

// The image of this name, or of name:latest if the name has no tag. NotFound says what can be done.
[[nodiscard]] Awaitable<Result<Image>> find_image(Client client, std::string name);

// Unpacks what is not unpacked yet, and returns the snapshot of all its layers. One at a time for
// one client: the caller sees to it.
[[nodiscard]] Awaitable<Result<std::string>> unpack_image(Client client,
                                                          std::shared_ptr<Disks> disks,
                                                          std::string manifest_digest);

}  // namespace shoal::host::ctrd
