// What an image says of itself: its manifest names a configuration and layers, the configuration
// how to run it. Bytes of strangers: everything here returns a Result and believes no type.
#pragma once

#include "node/api/image_name.h"
#include "node/base/bytes.h"
#include "node/base/result.h"
#include "node/job/health.h"
#include "node/job/names.h"
#include "node/job/platform.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host::oci {

struct Descriptor {
    std::string media_type{};
    std::string digest{};
    std::int64_t size = 0;
    std::string architecture{};  // of the variant to which it belongs; empty if that is not known
    friend bool operator==(const Descriptor&, const Descriptor&) = default;
};

struct Manifest {
    Descriptor config{};
    std::vector<Descriptor> layers{};
    friend bool operator==(const Manifest&, const Manifest&) = default;
};

// An index offers one manifest per platform; a manifest is one image.
struct Offer {
    Descriptor manifest{};
    std::string name{};     // what its annotations call it; may be empty
    std::string variant{};  // "v3": needs a newer processor; mostly empty
};

// How the image wants to be run.
struct ImageConfig {
    std::vector<std::string> entrypoint{};
    std::vector<std::string> command{};
    std::vector<std::string> environment{};  // NAME=value
    std::string user{};                      // "", "user", "uid", "user:group" ...
    std::string working_directory{};
    std::vector<std::string> diff_ids{};    // digests of the unpacked layers
    int stop_signal = 0;                    // 0: none named
    std::vector<job::PlainPort> exposed{};  // as many as a job may have ports
    job::HealthCheck check{};               // Kind::Image: none named
    std::vector<std::string> volumes{};     // folders it says hold what should last
    std::vector<std::string> shell{};       // what runs a check that is a line; empty: sh
    std::string architecture{};             // "arm64" or "windows/amd64"; empty if it names none
    friend bool operator==(const ImageConfig&, const ImageConfig&) = default;
};

// Descriptors beyond this many, or documents beyond this size, belong to no honest image.
inline constexpr std::size_t kLayersMax = 1024;
inline constexpr std::size_t kDocumentMax = 4U << 20U;

using api::is_digest;

[[nodiscard]] std::string sha256(std::string_view bytes);  // "sha256:..."

[[nodiscard]] bool is_index(std::string_view document);
// What a document says it is; a plain guess if it does not say.
[[nodiscard]] std::string media_type_of(std::string_view document);
[[nodiscard]] Result<Manifest> parse_manifest(std::string_view document);
[[nodiscard]] Result<ImageConfig> parse_config(std::string_view document);

// What an index offers for Linux on the architectures that shoal supports, in its order. An entry
// without a platform has no architecture.
[[nodiscard]] Result<std::vector<Offer>> parse_index(std::string_view document);

// An index of these manifests, each of which has an architecture.
[[nodiscard]] std::string make_index(const std::vector<Descriptor>& manifests);

// Finds the manifest for an architecture below a document, which may be that manifest, an index, or
// an index of indexes. The caller reads each document. All nodes of an architecture choose the same
// manifest: entries that name the platform come first, and of those the one that runs on most
// processors.
class ManifestSearch {
public:
    ManifestSearch(Descriptor top, std::string_view architecture)
        : architecture_(architecture), pending_{std::move(top)} {}

    // The document to read next, and at last the manifest.
    [[nodiscard]] const Descriptor& current() const { return pending_.back(); }

    // Takes the content of current(). Returns the manifest, or nothing if there is more to read.
    // NotFound: the image has no manifest for the architecture.
    [[nodiscard]] Result<std::optional<Manifest>> take(std::string_view document);

    // The documents that were read, with their real types and sizes. The top is first.
    [[nodiscard]] const std::vector<Descriptor>& visited() const { return visited_; }

    // Whether an index has named the architecture on the way to current(). If not, only the
    // configuration tells whether the manifest is for this architecture.
    [[nodiscard]] bool is_listed() const { return !current().architecture.empty(); }

    // The architecture that the manifest is really for, given its configuration.
    [[nodiscard]] std::string architecture_of(const ImageConfig& config) const {
        return is_listed() || config.architecture.empty() ? architecture_ : config.architecture;
    }

private:
    std::string architecture_;
    std::vector<Descriptor> pending_;  // the best candidate is last
    std::vector<Descriptor> visited_{};
};

// The name of each layer with all below it: chain[n] = sha256(chain[n-1] + " " + diff[n]).
[[nodiscard]] std::vector<std::string> chain_ids(const std::vector<std::string>& diff_ids);

}  // namespace shoal::host::oci
