// The images that the cluster has. image_transfers.h has the ways in which they arrive.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct Image {
    std::string name{};
    std::string digest{};
    std::uint64_t size = 0;
    std::vector<std::string> nodes{};
    std::vector<std::string> jobs{};
    std::vector<std::string> platforms{};  // empty if the agent is older
    // Only an image with a name has these two.
    std::string at{};
    bool from_registry = false;
};

SHOAL_SCHEMA("Image", Image, ROW(name), ROW(digest), ROW(size), ROW(nodes),
             ROW(jobs).names(Owner::Job), ROW(platforms), ROW(at).when(!value.name.empty()),
             ROW(from_registry).when(!value.name.empty()));

inline constexpr Endpoint<std::vector<Image>> kListImages{
    "GET", "/v1/images", Permission::ViewState, "lists the images and the nodes that hold them"};

inline constexpr Endpoint<WrittenName, None, WriteQuery> kRemoveImage{
    "DELETE", "/v1/images/{name}", Permission::Administer, "removes the name of an image"};

struct ImageDiskUse {
    std::string node{};
    std::uint64_t bytes = 0;
};

SHOAL_SCHEMA("DiskUse", ImageDiskUse, ROW(node), ROW(bytes));

inline constexpr Endpoint<std::vector<ImageDiskUse>> kShowImageDisk{
    "GET", "/v1/images/disk", Permission::ViewState,
    "returns the disk usage of images on each node"};

inline constexpr const char* kExpectedPruneAge = "expected a duration, and all=true";

struct PruneQuery {
    bool all = false;
    std::optional<std::uint64_t> older_than_ms{};
};

SHOAL_FIELDS(PruneQuery, ROW(all).spelled(Row::Flag::DigitOrWord),
             ROW(older_than_ms).duration().expects(kExpectedPruneAge));

struct PrunedImages {
    std::vector<std::string> removed{};  // the digests that the node has deleted
    std::uint64_t bytes = 0;
    // The removed names. It is missing without the parameter `all`, which older agents ignore.
    std::optional<std::vector<std::string>> names{};
};

SHOAL_SCHEMA("PrunedImages", PrunedImages, ROW(removed), ROW(bytes), ROW(names));

inline constexpr Endpoint<PrunedImages, None, PruneQuery> kPruneImages{
    "POST", "/v1/images/prune", Permission::Administer, "removes the unused images of this node"};

// How the image of one container compares with what its tag means now.
struct ImageStatus {
    std::string job{};
    std::string container{};  // empty for the main one
    std::string image{};
    std::string digest{};
    std::string latest{};
    std::string state{};  // current, outdated, pinned, local, unreachable or unknown
    std::string detail{};
    std::string command{};  // updates an outdated job
};

SHOAL_SCHEMA("ImageStatus", ImageStatus, ROW(job).names(Owner::Job), ROW(container), ROW(image),
             ROW(digest), ROW(latest), ROW(state), ROW(detail), ROW(command));

struct OutdatedQuery {
    std::string image{};
};

SHOAL_FIELDS(OutdatedQuery, ROW(image).for_nodes());

inline constexpr Endpoint<std::vector<ImageStatus>, None, OutdatedQuery> kListOutdatedImages{
    "GET", "/v1/images/outdated", Permission::ViewState,
    "compares the images of jobs with their tags in the registries"};

}  // namespace shoal::api
