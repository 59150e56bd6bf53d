// `shoal image load`: an archive, sent to a node in pieces.
#pragma once

#include "cli/frame/context.h"

#include <functional>
#include <istream>
#include <string>

namespace shoal::cli {

struct LoadWords {
    std::string file{};          // "-": standard input
    std::string name{};          // empty: what the archive calls its images
    std::string combine_with{};  // the digest of the image's variant for another platform
};

// Has a node take in the images of an archive, and says which they are: {name, digest, size} each.
// `is_whole` is asked once all is sent, and nothing is taken in if it fails.
Outcome<Json> send_archive(Context& context, const LoadWords& words, std::istream& archive,
                           const std::function<Outcome<void>()>& is_whole = {});

// A line each: name, digest, size.
[[nodiscard]] View view_of_images(const Json& images);

Outcome<Exit> load_image(Context& context, const LoadWords& words);

}  // namespace shoal::cli
