// The images of a runtime that has to unpack an image before its first container can start.
#pragma once

#include "node/host/runtime/images.h"

#include <functional>
#include <string>

namespace shoal::host {

class UnpackingImages : public Images {
public:
    // Like get(), which leaves the image packed, but also unpacks it.
    virtual void get_unpacked(const std::string& image, std::function<bool()> wanted,
                              Done<void> done) = 0;
};

}  // namespace shoal::host
