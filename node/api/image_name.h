// Names of images, as people and Docker write them: [REGISTRY/]PATH[:TAG][@sha256:DIGEST].
//
// Two spellings of one image must be one name, so what is kept is the short one: with its tag
// ("web" is "web:latest"), without the registry that needs no name, and there without the folder of
// official images
// ("library/web:1" is "web:1"). With a digest and no tag it has none: a digest is not the latest.
#pragma once

#include "node/base/result.h"

#include <cstddef>
#include <string>
#include <string_view>

namespace shoal::api {

struct ImageName {
    std::string name{};    // without a digest
    std::string digest{};  // "sha256:...", or empty: whatever the name means
    friend bool operator==(const ImageName&, const ImageName&) = default;
};

inline constexpr std::size_t kImageNameMax = 255;

// Malformed: says what of it and what would be right.
[[nodiscard]] Result<ImageName> parse_image_name(std::string_view text);

[[nodiscard]] bool is_digest(std::string_view text);  // sha256:<64 hex digits>

// "web:1@sha256:..."
[[nodiscard]] std::string pinned(std::string_view name, std::string_view digest);
// "web:1" for that. An image without a tag keeps its digest.
[[nodiscard]] std::string unpinned(const std::string& image);

// The digest of a pinned one; empty if there is none.
[[nodiscard]] std::string_view digest_in(std::string_view text);

// Where the image of a name lies that was read by parse_image_name().
struct ImagePlace {
    std::string host{};        // of its registry, with the port if it has one
    std::string repository{};  // "library/web"
    std::string tag{};         // may be empty
    friend bool operator==(const ImagePlace&, const ImagePlace&) = default;
};

[[nodiscard]] ImagePlace place_of(std::string_view name);

}  // namespace shoal::api
