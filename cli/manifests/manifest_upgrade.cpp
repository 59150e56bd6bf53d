#include "cli/manifests/manifest_upgrade.h"

#include "node/base/level.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

// Returns the name of a node that runs shoal 0.3.0 or older, or an empty string.
Outcome<std::string> node_with_older_manifests(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    const auto older = std::ranges::find_if(*nodes, [](const ClusterNode& node) {
        return node.counts_for_level && node.level < kProjectReleaseLevel;
    });
    return older == nodes->end() ? std::string{} : older->name;
}

bool is_http_probe(const job::Probe& probe) {
    return probe.check.kind == job::HealthCheck::Kind::Http ||
           probe.check.kind == job::HealthCheck::Kind::Https;
}

void enable_redirects(compose::Service* service) {
    for (job::Probe& probe : service->job.container.probes) {
        probe.check.follow_redirects = is_http_probe(probe);
    }
}

}  // namespace

Outcome<void> adapt_cron_jobs(Context& context, compose::Project& project) {
    for (auto& service : project.services) {
        if (service.kind != "CronJob") continue;
        auto& concurrency = service.job.schedule.at(0).concurrency;
        if (concurrency != job::Concurrency::Replace) continue;
        const auto node = node_with_older_manifests(context);
        if (!node) return failed(node.error());
        if (node->empty()) break;
        concurrency = job::Concurrency::Queue;
        warn(context, fmt::format("{}: node {} runs an older shoal, so a due run waits instead of "
                                  "replacing the previous one; upgrade it and run 'shoal up' again",
                                  path_in_file(service), *node));
    }
    return {};
}

Outcome<void> adapt_port_names(Context& context, compose::Project& project) {
    std::vector<std::string*> names;
    for (auto& service : project.services) {
        for (auto& declared : service.job.naming.services) {
            for (auto& port : declared.ports) {
                if (!port.name.empty()) names.push_back(&port.name);
            }
        }
    }
    if (names.empty()) return {};
    const auto node = node_with_older_manifests(context);
    if (!node) return failed(node.error());
    if (node->empty()) return {};
    std::ranges::for_each(names, [](std::string* name) { name->clear(); });
    warn(context, fmt::format("node {} runs an older shoal, so the names of ports get no SRV "
                              "records; upgrade it and run 'shoal up' again",
                              *node));
    return {};
}

Outcome<void> set_probe_redirects(Context& context, const std::string& project,
                                  std::vector<compose::Service>& services,
                                  const std::vector<Job>& existing) {
    std::vector<compose::Service*> newly_probed;
    for (auto& service : services) {
        const auto& probes = service.job.container.probes;
        if (service.kind.empty() || std::ranges::none_of(probes, is_http_probe)) continue;
        const auto stored =
            std::ranges::find(existing, compose::job_name(project, service.name), &Job::name);
        if (stored == existing.end() || stored->probes.empty()) {
            newly_probed.push_back(&service);
        } else if (std::ranges::any_of(stored->probes, &api::JobProbe::follow_redirects)) {
            enable_redirects(&service);
        }
    }
    if (newly_probed.empty()) return {};
    const auto node = node_with_older_manifests(context);
    if (!node) return failed(node.error());
    if (node->empty()) std::ranges::for_each(newly_probed, enable_redirects);
    return {};
}

}  // namespace shoal::cli
