#include "node/host/features/services/registrations.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"

namespace shoal::host {

Registrations::Registrations(const ClusterView& cluster)
    : facts(
          agent::facts_below(cluster.store(), cluster.self(), std::string{agent::kServicePrefix})) {
    const auto& whole = cluster.view();
    view.self = whole.self;
    if (facts.empty()) return;
    view.peers = whole.peers;
    view.facts = whole.facts;
    view.older = whole.older;
    view.plain_names = whole.plain_names;
    for (const auto& [name, job] : whole.jobs) {
        if (job.spec) view.jobs[name].spec.emplace();
    }
}

}  // namespace shoal::host
