#include "node/images/job_images.h"

#include "node/images/records.h"

#include <utility>

namespace shoal::host::images {

const std::set<std::string>& JobImages::update(const ClusterView& cluster) {
    const auto& view = cluster.view();
    std::set<std::string> changed;
    if (!view.changed_jobs.read(position_, changed)) {
        of_job_.clear();
        jobs_ = {};
        all_.clear();
        for (const auto& [name, job] : view.jobs) {
            changed.insert(name);
        }
    }
    for (const auto& name : changed) {
        const auto job = view.jobs.find(name);
        std::set<std::string> images;
        if (job != view.jobs.end()) images = images_of_job(cluster, job->second);
        for (const auto& image : jobs_.move(name, of_job_[name], images)) {
            if (all_.erase(image) == 0) all_.insert(image);
        }
        of_job_.erase(name);
        if (!images.empty()) of_job_.emplace(name, std::move(images));
    }
    return all_;
}

}  // namespace shoal::host::images
