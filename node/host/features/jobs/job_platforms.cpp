#include "node/host/features/jobs/job_platforms.h"

#include "node/api/image_name.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/images/records.h"
#include "placement/platforms.h"

#include <algorithm>

namespace shoal::host {
namespace {

job::Architectures current_architectures(const ClusterView& cluster, const job::Spec& spec) {
    const auto known = images::architectures_of(cluster, api::digest_in(spec.container.image));
    return placement::architectures_to_store(cluster.view(), spec, known);
}

}  // namespace

std::optional<OperationError> store_platforms(const Sight& sight, job::Spec& spec) {
    spec.container.architectures = current_architectures(sight.cluster, spec);
    if (const auto fits = placement::check_platform(sight.cluster.view(), spec); !fits) {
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
