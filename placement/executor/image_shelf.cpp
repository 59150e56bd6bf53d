#include "placement/executor/image_shelf.h"

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr std::uint64_t kBytesPerPoint = 4U << 20U;
constexpr std::uint64_t kPriceMax = 250;     // from 1 GB on
constexpr std::uint32_t kPriceUnknown = 50;  // as for 200 MB, which is a common one
// So many sizes of images are remembered.
constexpr std::size_t kKnownMax = 4096;

std::string_view digest_of(std::string_view image) {
    const auto at = image.rfind('@');
    return at == std::string_view::npos ? std::string_view{} : image.substr(at + 1);
}

}  // namespace

void ImageShelf::seen(const ImageSeen& seen) {
    if (seen.here || images_.contains(seen.digest)) images_[seen.digest].here = seen.here;
}

void ImageShelf::weighed(const ImageWeighed& weighed) {
    if (images_.size() >= kKnownMax && !images_.contains(weighed.digest)) {
        const auto absent = std::find_if(images_.begin(), images_.end(),
                                         [](const auto& one) { return !one.second.here; });
        if (absent == images_.end()) return;
        images_.erase(absent);
    }
    images_[weighed.digest].bytes = weighed.bytes;
}

const ImageShelf::Image* ImageShelf::find(std::string_view image) const {
    const auto found = images_.find(digest_of(image));
    return found == images_.end() ? nullptr : &found->second;
}

bool ImageShelf::lacks(std::string_view image) const {
    if (digest_of(image).empty()) return false;
    const auto* known = find(image);
    return known == nullptr || !known->here;
}

std::uint32_t ImageShelf::price(std::string_view image) const {
    if (!lacks(image)) return 0;
    const auto* known = find(image);
    if (known == nullptr || known->bytes == 0) return kPriceUnknown;
    return static_cast<std::uint32_t>(std::min(known->bytes / kBytesPerPoint, kPriceMax));
}

}  // namespace shoal::placement
