#include "node/host/features/services/registrations.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"

namespace shoal::host {
namespace {

// A key is "service/ID", or "service/ID/NODE" for a revocation.
std::string registration_id(std::string_view key) {
    key.remove_prefix(agent::kServicePrefix.size());
    return std::string{key.substr(0, key.find('/'))};
}

void visit_registrations(const store::OriginLog& log, const std::string& start, const auto& see) {
    const auto prefix = std::string{agent::kServicePrefix} + start;
    for (auto at = log.records().lower_bound(prefix);
         at != log.records().end() && at->first.starts_with(prefix); ++at) {
        see(at->second.record);
    }
}

}  // namespace

catalog::ServiceFacts registrations_in(const ClusterView& cluster) {
    return agent::facts_below(cluster.store(), cluster.self(), std::string{agent::kServicePrefix});
}

void add_registration_ids(const ClusterView& cluster, const NodeId& node,
                          std::set<std::string>& ids) {
    const auto* log = cluster.store().log(node);
    if (log == nullptr) return;
    visit_registrations(*log, "", [&](const store::Record& record) {
        if (!record.tombstone) ids.insert(registration_id(record.key));
    });
}

bool add_changed_registration_ids(const ClusterView& cluster, const Changes& changes,
                                  std::uint64_t& seen, std::set<std::string>& ids) {
    const auto since = std::exchange(seen, changes.now());
    if (const auto keys = changes.after({std::string{agent::kServicePrefix}}, since)) {
        for (const auto& key : *keys) {
            ids.insert(registration_id(key));
        }
        return true;
    }
    add_registration_ids(cluster, cluster.self(), ids);
    for (const auto& [node, log] : cluster.store().logs()) {
        add_registration_ids(cluster, node, ids);
    }
    return false;
}

std::map<std::string, catalog::ServiceFacts> registrations_by_id(const ClusterView& cluster,
                                                                 const std::set<std::string>& ids) {
    std::map<std::string, catalog::ServiceFacts> out;
    if (ids.empty()) return out;
    const auto read_log = [&](const store::OriginLog& log) {
        const auto add = [&](const store::Record& record) {
            const auto id = registration_id(record.key);
            if (!record.tombstone && ids.contains(id))
                out[id].emplace_back(log.head().origin, record.value);
        };
        // An ID takes two searches, so many IDs are found faster in one pass.
        if (4 * ids.size() > log.records().size()) return visit_registrations(log, "", add);
        for (const auto& id : ids) {
            const auto found = log.records().find(std::string{agent::kServicePrefix} + id);
            if (found != log.records().end()) add(found->second.record);
            visit_registrations(log, id + "/", add);
        }
    };
    read_log(cluster.store().own_log());
    for (const auto& [node, log] : cluster.store().logs()) {
        read_log(log);
    }
    return out;
}

placement::View view_for(const catalog::ServiceFacts& registrations, const placement::View& view) {
    placement::View out;
    out.self = view.self;
    if (registrations.empty()) return out;
    out.peers = view.peers;
    out.facts = view.facts;
    out.plain_names = view.plain_names;
    for (const auto& [name, job] : view.jobs) {
        if (job.spec) out.jobs[name].spec = job.spec;
    }
    return out;
}

std::shared_ptr<const placement::View> shared_view_for(const catalog::ServiceFacts& registrations,
                                                       const placement::View& view) {
    return std::make_shared<const placement::View>(view_for(registrations, view));
}

}  // namespace shoal::host
