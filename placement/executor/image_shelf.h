// The images of this node, and how much dearer its bids are for an image it lacks. The price rises
// with the bytes to fetch, up to what a node saves by being fuller by a quarter.
#pragma once

#include "placement/model/types.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace shoal::placement {

class ImageShelf {
public:
    void seen(const ImageSeen& seen);
    void weighed(const ImageWeighed& weighed);

    // False for an image that is not pinned to a digest: the runtime finds that one by its name.
    [[nodiscard]] bool lacks(std::string_view image) const;

    // In the unit of bids: a node that is fuller by one per cent is cheaper by 10.
    [[nodiscard]] std::uint32_t price(std::string_view image) const;

private:
    struct Image {
        bool here = false;
        std::uint64_t bytes = 0;  // 0: nobody has said
    };

    [[nodiscard]] const Image* find(std::string_view image) const;

    std::map<std::string, Image, std::less<>> images_;  // by digest
};

}  // namespace shoal::placement
