// Services whose images have the same repository usually run the same program.
#pragma once

#include <string_view>

namespace shoal::job {

// Returns the name of an image without its tag and digest.
[[nodiscard]] inline std::string_view image_repository(std::string_view image) {
    image = image.substr(0, image.find('@'));
    return image.substr(0, image.find(':', image.rfind('/') + 1));
}

}  // namespace shoal::job
