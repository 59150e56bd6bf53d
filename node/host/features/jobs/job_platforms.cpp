#include "node/host/features/jobs/job_platforms.h"

#include "node/api/image_name.h"
#include "node/base/ascii.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/images/records.h"
#include "node/job/pod.h"
#include "placement/rules/platforms.h"

#include <algorithm>

namespace shoal::host {
namespace {

// Returns the architectures that all images of the job have, or nothing if no image is known.
std::optional<job::Architectures> common_architectures(const ClusterView& cluster,
                                                       const job::Spec& spec) {
    std::optional<job::Architectures> out;
    for (const auto& image : job::pod_images(spec.container)) {
        const auto known = images::architectures_of(cluster, api::digest_in(image));
        if (!known) continue;
        if (!out) out = known;
        std::erase_if(*out, [&](const auto& one) { return !job::has_architecture(*known, one); });
    }
    return out;
}

job::Architectures current_architectures(const ClusterView& cluster, const job::Spec& spec) {
    return placement::architectures_to_store(cluster.view(), spec,
                                             common_architectures(cluster, spec));
}

// Checks each image of a pod alone, so that the error names the one that lacks a variant.
Result<void> check_pod_platforms(const ClusterView& cluster, const job::Spec& spec) {
    if (!job::is_pod(spec.container)) return {};
    job::Spec alone;
    alone.constraints = spec.constraints;
    std::vector<std::string> variants;
    for (const auto& image : job::pod_images(spec.container)) {
        const auto known = images::architectures_of(cluster, api::digest_in(image));
        if (!known) continue;
        alone.container.image = image;
        alone.container.architectures = *known;
        if (auto fits = placement::check_platform(cluster.view(), alone); !fits) return fits;
        variants.push_back(image.substr(0, image.find('@'))
                               .append(" is for ")
                               .append(job::show_platforms(*known)));
    }
    if (common_architectures(cluster, spec) != job::Architectures{}) return {};
    return fail(Errc::Conflict,
                "the containers of a replica run on one node, but their images "
                "have no platform in common: " +
                    join(variants, "; "));
}

}  // namespace

std::optional<OperationError> store_platforms(const Sight& sight, job::Spec& spec) {
    spec.container.architectures = current_architectures(sight.cluster, spec);
    auto fits = check_pod_platforms(sight.cluster, spec);
    if (fits) fits = placement::check_platform(sight.cluster.view(), spec);
    if (!fits) {
        return OperationError{fits.error().code, fits.error().detail, "shoal image ls -o wide"};
    }
    if (job::has_architecture(spec.container.architectures, job::kAmd64)) return std::nullopt;
    return refuse_newer(sight, spec);
}

bool has_outdated_platforms(const ClusterView& cluster, const job::Spec& spec) {
    return std::ranges::any_of(placement::node_architectures(cluster.view()), [&](const auto& one) {
        return !job::has_architecture(spec.container.architectures, one) &&
               job::has_architecture(current_architectures(cluster, spec), one);
    });
}

}  // namespace shoal::host
