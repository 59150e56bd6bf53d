// The images a runtime holds. Calls never block; answers come later, on the thread of the loop.
#pragma once

#include "node/base/result.h"
#include "node/runtime/oci/image.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

struct HeldImage {
    std::vector<std::string> names{};  // its names at this runtime; shoal's own contain a digest
    oci::Descriptor target{};          // a manifest or an index
    std::int64_t total = 0;            // bytes of all its blobs
    std::map<std::string, std::int64_t> blobs{};  // their sizes by digest
    std::vector<job::PlainPort> exposed{};
    std::vector<std::string> volumes{};  // folders it says hold what should last
    job::Architectures architectures{};  // of the variants that are complete here
};

struct LoadOptions {
    std::string name{};  // for the one image of the archive; empty: what the archive calls them
    // The digest of an image on this node. Its variants for other architectures become part of the
    // loaded image.
    std::string combine_with{};
};

// Gets one blob of an image, named and pinned, from wherever it is, into a file: goes on where the
// file ends, so that nothing is fetched twice. Done: the file holds exactly the blob. `wanted` is
// asked in between; once it says no, it ends with Unavailable.
using FetchBlob = std::function<void(const std::string& image, const oci::Descriptor& blob,
                                     const std::string& file, std::function<bool()> wanted,
                                     std::function<void(Result<void>)> done)>;

struct BlobPiece {
    std::string bytes{};
    std::shared_ptr<void> place{};  // limits the pieces in memory; held until it is sent
};

class Images {
public:
    template <class T>
    using Done = std::function<void(Result<T>)>;

    virtual ~Images() = default;

    // Only those of which at least one variant is complete, for any architecture.
    virtual void list(Done<std::vector<HeldImage>> done) = 0;
    // Takes the images of an archive (an OCI layout, or of `docker save`).
    virtual void load(const std::string& archive, const LoadOptions& options,
                      Done<std::vector<HeldImage>> done) = 0;
    // Sees to it that one variant of a pinned image is here, whole. Unavailable once it is not
    // `wanted` any more.
    virtual void get(const std::string& image, const std::string& architecture,
                     std::function<bool()> wanted, Done<void> done) = 0;
    // Gets and unpacks this node's variant, so that its first container starts sooner.
    virtual void get_unpacked(const std::string& image, std::function<bool()> wanted,
                              Done<void> done) = 0;
    // A piece of a blob; less than `size` bytes at its end, none behind it.
    virtual void read_blob(const std::string& digest, std::uint64_t offset, std::size_t size,
                           Done<BlobPiece> done) = 0;
    // Forgets all its names; containerd collects what nothing else names. Not there: fine.
    virtual void remove(const std::string& digest, Done<void> done) = 0;
    // The folder that fills up with images and containers; empty: not known yet.
    [[nodiscard]] virtual std::string storage() const = 0;
};

}  // namespace shoal::host
