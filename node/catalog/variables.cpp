#include "node/catalog/variables.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

namespace shoal::catalog {
namespace {

// "my-db" -> "MY_DB"
std::string variable_of(std::string_view service) {
    std::string out{service};
    std::transform(out.begin(), out.end(), out.begin(), [](char c) {
        if (c >= 'a' && c <= 'z') return static_cast<char>(c - 32);
        const bool stays = (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        return stays ? c : '_';
    });
    return out;
}

// Returns the jobs of the job's project if it has the label, and else none.
std::vector<const job::Spec*> jobs_with_variables(const placement::View& view,
                                                  const std::string& job) {
    std::vector<const job::Spec*> out;
    const auto* own = view.spec(job);
    const std::string project{job::project_of(job)};
    if (own == nullptr || project.empty()) return out;
    const auto label = own->container.labels.find(kVariablesLabel);
    if (label == own->container.labels.end() || parse_bool(label->second) != true) return out;
    const auto prefix = project + "/";
    for (auto at = view.jobs.lower_bound(prefix);
         at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        if (at->second.spec) out.push_back(&*at->second.spec);
    }
    return out;
}

// `port` is 0 if the service has none.
void set_variables(std::string_view service, std::uint16_t port,
                   std::map<std::string, std::string>& out) {
    const auto name = variable_of(service);
    // With these variables, libraries would try to reach the API of Kubernetes.
    if (name == "KUBERNETES") return;
    out[name + "_SERVICE_HOST"] = service;
    if (port != 0) out[name + "_SERVICE_PORT"] = std::to_string(port);
}

std::uint16_t first_container_port(const job::Spec& spec) {
    return spec.container.ports.empty() ? 0 : spec.container.ports.front().container_port;
}

}  // namespace

std::map<std::string, std::string> variables_for(const placement::View& view,
                                                 const std::string& job) {
    std::map<std::string, std::string> of_jobs;
    std::map<std::string, std::string> of_services;
    for (const job::Spec* spec : jobs_with_variables(view, job)) {
        set_variables(job::service_of(spec->name), first_container_port(*spec), of_jobs);
        for (const job::ServiceName& service : spec->naming.services) {
            const auto& ports = service.ports;
            set_variables(service.name, ports.empty() ? 0 : ports.front().port, of_services);
        }
    }
    of_services.merge(of_jobs);
    return of_services;
}

bool awaits_variables(const placement::View& view, const std::string& job, WallTime now) {
    constexpr std::int64_t kQuietMs = 2'000;
    return std::ranges::any_of(jobs_with_variables(view, job), [&](const job::Spec* other) {
        const job::ReleaseInfo& release = other->release;
        // The clock of the node that accepted the job may be ahead of this one.
        const bool is_recent =
            release.at.ms > now.ms - kQuietMs && release.at.ms < now.ms + kQuietMs;
        return release.number != 0 && release.id == view.spec(job)->release.id && is_recent;
    });
}

}  // namespace shoal::catalog
