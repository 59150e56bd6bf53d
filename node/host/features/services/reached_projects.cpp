#include "node/host/features/services/reached_projects.h"

#include "node/host/core/isolation_policy.h"

#include <string_view>

namespace shoal::host {

ReachedProjects projects_reached_by(const ClusterView& cluster, const std::string& job) {
    constexpr std::string_view kWholeProject = "_default";
    if (job.empty() || isolation::is_exempt(cluster, job)) return {};
    const auto& view = cluster.view();
    const std::string project{job::project_of(job)};
    std::set<std::string> networks{project + std::string{kWholeProject}};
    for (const job::Spec* spec : view.versions(job)) {
        networks.insert(spec->naming.networks.begin(), spec->naming.networks.end());
    }
    ReachedProjects out;
    for (const auto& network : networks) {
        if (network.ends_with(kWholeProject)) {
            out.insert(network.substr(0, network.size() - kWholeProject.size()));
        }
        const auto members = view.networks.find(network);
        if (members == view.networks.end()) continue;
        for (const auto& member : members->second) {
            out.emplace(job::project_of(member));
        }
    }
    return out;
}

bool spans_projects(const catalog::Service& service) {
    std::set<std::string_view> projects;
    for (const auto& instance : service.instances) {
        const auto& binding = instance.registration->binding;
        if (binding) projects.insert(job::project_of(binding->job));
    }
    return projects.size() > 1;
}

bool is_reached(const ReachedProjects& reached, const catalog::Instance& instance,
                const std::string& node_address) {
    const auto& binding = instance.registration->binding;
    return !binding || instance.address == node_address ||
           reached.contains(std::string{job::project_of(binding->job)});
}

}  // namespace shoal::host
