// Writing what names of images mean, one after the other.
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/member.h"
#include "node/images/records.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host {

struct ImageMeaning {
    std::string name{};
    images::ImageRecord record{};
};

// Denied: the name belongs to other projects than the caller's.
[[nodiscard]] Result<void> check_image_name(const ClusterView& cluster, const Caller& caller,
                                            const std::string& name);

// `done`: all are written here, or the first that could not be, and why. `member` must outlive it.
void write_names(Member& member, WallTime wall, std::vector<ImageMeaning> names,
                 std::function<void(Result<void>)> done);

// Deletes the names. Unavailable: this node may not know all jobs, so it cannot tell that they are
// unused.
void remove_unused_names(Member& member, const std::vector<images::NamedImage>& names,
                         const std::function<void(Result<void>)>& done);

}  // namespace shoal::host
