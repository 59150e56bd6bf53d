#include "node/host/features/services/registrations.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"

namespace shoal::host {

catalog::ServiceFacts registrations_in(const ClusterView& cluster) {
    return agent::facts_below(cluster.store(), cluster.self(), std::string{agent::kServicePrefix});
}

placement::View view_for(const catalog::ServiceFacts& registrations, const placement::View& view) {
    placement::View out;
    out.self = view.self;
    if (registrations.empty()) return out;
    out.peers = view.peers;
    out.facts = view.facts;
    out.older = view.older;
    out.plain_names = view.plain_names;
    for (const auto& [name, job] : view.jobs) {
        if (job.spec) out.jobs[name].spec.emplace();
    }
    return out;
}

}  // namespace shoal::host
