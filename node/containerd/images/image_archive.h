// The first pass over an image archive, an OCI layout or the output of `docker save`. It reads
// everything, keeps the documents, and computes each digest itself.
#pragma once

#include "node/base/result.h"
#include "node/containerd/client/types.h"
#include "node/runtime/oci/image.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

struct ArchivedBlob {
    oci::Descriptor blob{};
    Labels labels{};  // what the blob refers to, as containerd's collector reads it
};

struct ArchivedImage {
    std::vector<std::string> names{};  // may be empty
    oci::Descriptor target{};          // a manifest or an index
};

struct ImageArchive {
    std::map<std::string, ArchivedBlob> files{};     // by path in the archive
    std::map<std::string, std::string> documents{};  // made here, by digest; written besides
    std::vector<ArchivedBlob> made{};                // the descriptors of those
    std::vector<ArchivedImage> images{};
};

// Adds an index of these manifests to the documents of the archive, and returns it.
oci::Descriptor add_index(ImageArchive& archive, const std::vector<oci::Descriptor>& manifests);

// Blocks; reads the file once.
[[nodiscard]] Result<ImageArchive> survey_archive(const std::string& path);

}  // namespace shoal::host::ctrd
