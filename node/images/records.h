// What the registry says of images.
//
// The shared map has "image/NAME": what a name means. A node's log has "image/DIGEST": the node
// holds that image, with all its blobs.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/images.h"
#include "node/runtime/oci/image.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::host::images {

// A blob of an image, to count what several images share.
struct ImagePart {
    std::uint64_t id = 0;  // the beginning of its digest
    std::int64_t size = 0;
    friend bool operator==(const ImagePart&, const ImagePart&) = default;
};

auto fields(Is<ImagePart> auto& v) {
    return std::tie(v.id, v.size);
}

// What is known of an image: its manifest or index, and the size of all that it names.
struct ImageRecord {
    std::string digest{};
    std::string media_type{};
    std::int64_t size = 0;   // of the document itself
    std::int64_t total = 0;  // bytes of all blobs; 0: unknown
    std::vector<job::PlainPort> exposed{};
    std::vector<std::string> volumes{};  // folders it says hold what should last
    bool pulled = false;             // as its registry said, which may say something else by now
    std::vector<ImagePart> parts{};  // of one that a node holds, by id
    std::vector<std::string> projects{};  // of the deploy token that loaded it under this name
    // Under a name: the variants that its registry lists, or that its archive had. In a log: those
    // that the node holds. Releases 0.1.0 and 0.2.0 leave it empty.
    job::Architectures architectures{};
    std::string origin{};  // of an image from Docker: the digest that it had in its registry
    friend bool operator==(const ImageRecord&, const ImageRecord&) = default;

    static constexpr std::size_t kReleasedFields = 10;  // see fields_in_use()
};

auto fields(Is<ImageRecord> auto& v) {
    return std::tie(v.digest, v.media_type, v.size, v.total, v.exposed, v.volumes, v.pulled,
                    v.parts, v.projects, v.architectures, v.origin);
}

// The record of an image that the runtime holds.
[[nodiscard]] ImageRecord record_of(const HeldImage& image);

[[nodiscard]] Blob encode_record(const ImageRecord& record);
// Malformed: no digest, or sizes no image has.
[[nodiscard]] Result<ImageRecord> decode_record(ByteView bytes);

[[nodiscard]] std::string image_key(std::string_view name_or_digest);

// The key under which the name is kept: an older release wrote some names longer.
[[nodiscard]] std::string key_of_name(const ClusterView& cluster, const std::string& name);

// What this node knows now.
[[nodiscard]] std::optional<ImageRecord> named(const ClusterView& cluster, const std::string& name);

// True if the image `pinned` got its name from its registry, and not out of an archive.
[[nodiscard]] bool is_from_registry(const ClusterView& cluster, const std::string& pinned);

// The node that last gave the image `pinned` its name.
[[nodiscard]] NodeId author_of(const ClusterView& cluster, const std::string& pinned);

// The nodes that keep a login for the registry at that host, present or not.
[[nodiscard]] std::set<NodeId> logged_in(const ClusterView& cluster, const std::string& host);

struct NamedImage {
    std::string name{};
    ImageRecord record{};
    WallTime at{};  // when the name came to mean this
};

[[nodiscard]] std::vector<NamedImage> all_named(const ClusterView& cluster);

// The images that the log's node holds.
[[nodiscard]] std::vector<ImageRecord> held_in(const store::OriginLog& log);

struct Holder {
    NodeId node{};
    ImageRecord record{};
};

// All members whose log says that they hold the image, present or not, this node included.
[[nodiscard]] std::vector<Holder> holders_of(const ClusterView& cluster, const std::string& digest);

// What is known of an image, from a node that holds it or from its name.
[[nodiscard]] std::optional<ImageRecord> told_of(const ClusterView& cluster,
                                                 std::string_view digest);

// The variants of an image that some node holds or can pull; nothing if the image is unknown.
[[nodiscard]] std::optional<job::Architectures> architectures_of(const ClusterView& cluster,
                                                                 std::string_view digest);

// Bytes of all images that each node holds; what several of them share counts once.
[[nodiscard]] std::map<NodeId, std::int64_t> disk_use(const ClusterView& cluster);

// Every digest that somebody holds.
[[nodiscard]] std::vector<Holder> all_held(const ClusterView& cluster);

// Jobs that name the digest.
[[nodiscard]] std::vector<std::string> jobs_using(const ClusterView& cluster,
                                                  std::string_view digest);
// The pinned images of all jobs, in their present version and in the one before the last change of
// their containers.
[[nodiscard]] std::set<std::string> images_of_jobs(const ClusterView& cluster);
[[nodiscard]] std::set<std::string> images_of_job(const ClusterView& cluster,
                                                  const placement::JobView& job);

// The digests of these, and of the images that this node has promised to run.
[[nodiscard]] std::set<std::string, std::less<>> digests_in_use(const ClusterView& cluster);
[[nodiscard]] std::set<std::string, std::less<>> digests_in_use(
    const ClusterView& cluster, const std::set<std::string>& of_jobs);

}  // namespace shoal::host::images
