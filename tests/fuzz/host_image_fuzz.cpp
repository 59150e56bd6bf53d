// What strangers may put where the registry speaks of images, and what people may call one.
#include "node/api/image_name.h"
#include "node/base/check.h"
#include "node/images/records.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace {

using namespace shoal::host::images;  // NOLINT(google-build-using-namespace)
namespace api = shoal::api;

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (const auto record = decode_record({data, size})) {
        SHOAL_CHECK(*decode_record(encode_record(*record).view()) == *record);
    }
    const std::string_view text{reinterpret_cast<const char*>(data), size};
    const auto name = api::parse_image_name(text);
    if (!name) return 0;
    // What is kept means what was written, and is kept as it is.
    SHOAL_CHECK(name->name.size() <= api::kImageNameMax);
    const auto kept = name->digest.empty() ? name->name : api::pinned(name->name, name->digest);
    const auto again = api::parse_image_name(kept);
    SHOAL_CHECK(again && *again == *name);
    SHOAL_CHECK(api::digest_in(kept) == name->digest);
    return 0;
}
