#include "chaos/scale/scale.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>

namespace shoal::chaos {

namespace {

// Decodes each claim once, so that all agents hold the same copy.
agent::ClaimDecoder sharing_claim_decoder() {
    using Decoded = Result<Shared<placement::Claim>>;
    return [known = std::make_shared<std::map<std::string, Decoded>>()](ByteView bytes) {
        std::string key{bytes.begin(), bytes.end()};
        if (const auto found = known->find(key); found != known->end()) return found->second;
        return known->emplace(std::move(key), placement::decode_claim(bytes)).first->second;
    };
}

placement::SpecSharer spec_sharer() {
    using Pointer = std::shared_ptr<const job::Spec>;
    return [known = std::make_shared<std::map<std::string, Pointer>>()](Pointer& spec) {
        Pointer& last = (*known)[spec->name];
        if (!last || *last != *spec) last = spec;
        spec = last;
    };
}

}  // namespace

ClusterOptions large_cluster_options(std::uint32_t nodes) {
    ClusterOptions out{.nodes = nodes, .wire = false, .hash = false, .keeps_rows = false};
    out.agent.decode_claim = sharing_claim_decoder();
    out.agent.placement.share_spec = spec_sharer();
    out.agent.store.log_pool = std::make_shared<store::OriginLog::Pool>();
    return out;
}

bool form_cluster(Cluster& cluster) {
    const auto& all = cluster.machines();
    for (const auto& machine : all) {
        cluster.boot(machine->host);
        cluster.run_for(std::chrono::milliseconds{20});
    }
    const auto is_ready = [&](const auto& machine) {
        const auto& placement = machine->agent->placement();
        return placement.settled() && placement.view().facts.size() == all.size() &&
               placement.view().members() == all.size();
    };
    return cluster.run_until([&] { return std::ranges::all_of(all, is_ready); },
                             std::chrono::minutes{2});
}

void submit_anywhere(Cluster& cluster, job::Spec spec) {
    Random& random = cluster.random();
    const auto host = static_cast<Host>(random.below(cluster.machines().size()));
    spec.container.image = "web";
    cluster.feed(host, agent::ClientJob{.request = random.next(),
                                        .spec = std::move(spec),
                                        .submission = {random.next(), random.next()},
                                        .wall = cluster.wall(cluster.machine(host))});
}

}  // namespace shoal::chaos
