// The size of an image, for placement: the first fields of an ImageRecord
// (node/images/records.h).
#pragma once

#include "node/base/fields.h"

#include <cstdint>
#include <string>
#include <tuple>

namespace shoal::agent {

struct ImageWeight {
    std::string digest{};
    std::string media_type{};
    std::int64_t size = 0;
    std::int64_t total = 0;  // bytes of all its blobs; 0: unknown
};

auto fields(Is<ImageWeight> auto& v) {
    return std::tie(v.digest, v.media_type, v.size, v.total);
}

}  // namespace shoal::agent
