#include "cli/manifests/manifest_upgrade.h"

#include <algorithm>

namespace shoal::cli {
namespace {

bool is_http_probe(const job::Probe& probe) {
    return probe.check.kind == job::HealthCheck::Kind::Http ||
           probe.check.kind == job::HealthCheck::Kind::Https;
}

bool is_probed_without_redirects(const Job& stored) {
    return !stored.probes.empty() &&
           std::ranges::none_of(stored.probes, &api::JobProbe::follow_redirects);
}

}  // namespace

void set_probe_redirects(const std::string& project, std::vector<compose::Service>& services,
                         const std::vector<Job>& existing) {
    for (auto& service : services) {
        if (service.kind.empty()) continue;
        const auto stored =
            std::ranges::find(existing, compose::job_name(project, service.name), &Job::name);
        if (stored != existing.end() && is_probed_without_redirects(*stored)) continue;
        for (job::Probe& probe : service.job.container.probes) {
            probe.check.follow_redirects = is_http_probe(probe);
        }
    }
}

}  // namespace shoal::cli
