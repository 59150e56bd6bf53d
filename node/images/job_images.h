// Keeps the result of images_of_jobs() up to date, and reads only the jobs that have changed.
#pragma once

#include "node/base/index.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace shoal::host::images {

class JobImages {
public:
    // Every call passes the same cluster.
    const std::set<std::string>& update(const ClusterView& cluster);

private:
    std::uint64_t position_ = 0;  // in the view's changed jobs
    std::map<std::string, std::set<std::string>> of_job_;
    Index<std::string, std::string> jobs_;  // by image
    std::set<std::string> all_;
};

}  // namespace shoal::host::images
