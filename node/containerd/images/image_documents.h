// The documents an image is made of: read out of containerd's content, and what its collector has
// to know of them.
#pragma once

#include "node/containerd/client/client.h"
#include "node/os/architecture.h"

#include <string>
#include <vector>

namespace shoal::host::ctrd {

struct ImageDocuments {
    std::vector<oci::Descriptor> visited{};  // the indexes that were read, and the manifest last
    oci::Manifest manifest{};
    oci::ImageConfig config{};
    std::string architecture{};  // A single manifest may be for another one than was asked for.
};

// Reads the documents of an image: of a manifest, or of the one that an index offers for the
// architecture. NotFound: a document is not here, or the index offers none.
[[nodiscard]] Awaitable<Result<ImageDocuments>> read_documents(
    const Client& client, std::string digest, std::string architecture = os::architecture());

// What containerd's collector must know of a document to keep what it names.
[[nodiscard]] Labels collector_labels(const std::string& text);

}  // namespace shoal::host::ctrd
