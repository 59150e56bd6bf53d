#include "node/host/core/isolation_policy.h"

#include "node/job/one_off.h"
#include "placement/rules/defaults/restrictions.h"

namespace shoal::host::isolation {
namespace {

// Returns the job whose exemption applies.
std::string subject_of(const ClusterView& cluster, const std::string& job) {
    if (job::is_one_off(job)) return job::service_of_one_off(job);
    const job::Spec* spec = cluster.view().spec(job);
    if (spec == nullptr || !job::is_hook(*spec)) return job;
    // The hook job "web/pre-1" is in the project "web", which need not own the job "web".
    auto service = job::service_of_hook(*spec);
    if (job::project_of(service) != job::project_of(job)) return job;
    return service;
}

}  // namespace

bool has_setting(const ClusterView& cluster, const std::string& key) {
    const auto* stored = cluster.store().find(key);
    return stored != nullptr && !stored->tombstone;
}

std::vector<std::string> names_below(const ClusterView& cluster, const std::string& prefix) {
    std::vector<std::string> out;
    const auto& entries = cluster.store().map().all();
    for (auto at = entries.lower_bound(prefix);
         at != entries.end() && at->first.starts_with(prefix); ++at) {
        const auto& held = at->second;
        if (!held.versions.at(held.winner).tombstone)
            out.push_back(at->first.substr(prefix.size()));
    }
    return out;
}

bool is_exempt(const ClusterView& cluster, const std::string& job) {
    return has_setting(cluster, kAllowedJobPrefix + subject_of(cluster, job)) ||
           has_setting(cluster, kAllowedProjectPrefix + std::string{job::project_of(job)});
}

bool reads_metadata(const ClusterView& cluster, const std::string& job) {
    const auto subject = subject_of(cluster, job);
    if (has_setting(cluster, kMetadataJobPrefix + subject)) return true;
    const auto& view = cluster.view();
    const job::Spec* spec = view.spec(subject);
    const auto own = view.facts.find(view.self);
    return spec != nullptr && own != view.facts.end() &&
           placement::keeps_metadata_access(*spec, own->second);
}

}  // namespace shoal::host::isolation
