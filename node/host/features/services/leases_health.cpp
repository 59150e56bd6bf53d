// The part of Leases that runs the checks and takes their results.
#include "node/base/ascii.h"
#include "node/host/features/services/leases.h"
#include "node/platform/sys/period.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using catalog::Check;
using catalog::Health;

constexpr std::chrono::seconds kTendEvery{1};
constexpr const char* kHostDownOutput = "the node at its address does not respond";

// Whether the hosts of the members respond, by address and by the node's name in lower case. A host
// may have several members.
std::map<std::string, bool> responding_hosts(const ClusterView& cluster) {
    std::map<std::string, bool> out;
    for (const auto& member : cluster.membership().members()) {
        if (member.standing == Standing::Left) continue;
        for (const auto& host :
             {member.claim.endpoint.ip, lower(cluster.view().name_of(member.claim.about))}) {
            out[host] |= present(member.standing) || member.standing == Standing::AgentDown;
        }
    }
    return out;
}

// Consul's clients do not register a second time. The others do, perhaps with another node.
bool is_kept_while_critical(const catalog::Registration& what) {
    return what.binding && what.binding->api == "consul";
}

}  // namespace

void Leases::begin() {
    resume();
    std::map<std::string, catalog::Registration> bound;
    for (const auto& [id, lease] : all_) {
        auto what = lease.what;
        bind_if_from_older_release(node_, what);
        if (what.id != id) bound.emplace(id, std::move(what));
    }
    for (auto& [id, what] : bound) {
        keep(std::move(what));
        drop(id);
    }
    tend();
}

void Leases::end() {
    alarm_.call_off();
    all_.clear();
    registered_ = {};
}

bool Leases::hear(const std::string& id, Health health, const std::string& output,
                  std::size_t check) {
    const auto found = all_.find(id);
    if (found == all_.end() || check >= found->second.probes.size()) return false;
    Probe& probe = found->second.probes[check];
    probe.next = std::chrono::steady_clock::now() + probe.every();
    // Eureka keeps an instance that is not up for as long as it sends heartbeats.
    if (!found->second.what.eureka.empty()) found->second.ill_since = probe.next - probe.every();
    judge(found->second, check, {health, output});
    return true;
}

void Leases::tend() {
    const auto now = std::chrono::steady_clock::now();
    follow_replicas();
    share();
    judge_by_hosts();
    std::vector<std::string> gone;
    for (auto& [id, lease] : all_) {
        for (std::size_t check = 0; check < lease.probes.size(); ++check) {
            tend(lease, check, now);
        }
        const bool is_ill =
            lease.what.health == Health::Critical && !is_kept_while_critical(lease.what);
        if (is_ill && now - lease.ill_since > patience_of(lease.probes)) gone.push_back(id);
    }
    for (const auto& id : gone) {
        // The revocation is not final, because this node may be the one that is cut off.
        if (node_.member() != nullptr) revoke(all_.at(id).what);
        erase(id);
    }
    // A check is due a whole interval after the last one, which a shorter period would just miss.
    alarm_.set_at(all_.empty() ? period_end(kTendEvery) : now + kTendEvery, [this] { tend(); });
}

// A service without a check is critical while the node at its address is down.
void Leases::judge_by_hosts() {
    const auto* member = node_.member();
    if (all_.empty() || member == nullptr || !member->cluster().settled()) return;
    const auto hosts = responding_hosts(member->cluster());
    for (auto& [id, lease] : all_) {
        const auto host = hosts.find(lower(lease.what.address));
        if (lease.what.check.kind != Check::Kind::None || host == hosts.end()) continue;
        if (!host->second && lease.what.health != Health::Critical) {
            judge(lease, 0, {Health::Critical, kHostDownOutput});
        } else if (host->second && lease.what.output == kHostDownOutput) {
            judge(lease, 0, {Health::Passing, {}});
        }
    }
}

void Leases::tend(Lease& lease, std::size_t check, Time now) {
    Probe& probe = lease.probes[check];
    if (probe.check.kind == Check::Kind::None || probe.next > now || probe.asking) return;
    if (!probe.is_looked_at()) {
        if (probe.found.health != Health::Critical) {
            judge(lease, check, {Health::Critical, "no heartbeat was received within the TTL"});
        }
        return;
    }
    const auto& binding = lease.what.binding;
    const auto host = binding && node_.member() != nullptr
                          ? replica_host(node_, container_of(*binding))
                          : ReplicaHost{};
    probe.asking = checker_.look(
        probe.check, host, [this, id = lease.what.id, check, asked = probe.check](Finding finding) {
            const auto found = all_.find(id);
            if (found == all_.end()) return;
            // It may have been registered anew meanwhile.
            auto& probes = found->second.probes;
            if (check >= probes.size() || probes[check].check != asked) return;
            probes[check].asking = false;
            judge(found->second, check, std::move(finding));
        });
    if (probe.asking) probe.next = now + probe.every();
}

// Others hear of every change of health. New output alone wakes every watcher of the cluster, so
// after a burst it is published once a minute.
void Leases::judge(Lease& lease, std::size_t check, Finding finding) {
    constexpr std::chrono::minutes kOutputEvery{1};
    constexpr int kOutputBurst = 10;
    const auto now = std::chrono::steady_clock::now();
    auto& what = lease.what;
    auto results = what.check_results();
    Probe& probe = lease.probes[check];
    record(probe, std::move(finding));
    if (results[check] == probe.found) return;
    if (results[check].health == probe.found.health) {
        if (lease.outputs_paid > now + kOutputBurst * kOutputEvery) return;
        lease.outputs_paid = std::max(lease.outputs_paid, now) + kOutputEvery;
    }
    results[check] = probe.found;
    const auto before = what.health;
    what.set_checks(what.checks(), std::move(results));
    if (what.health != before) {
        what.since = node_.clock().wall();
        if (what.health == Health::Critical) lease.ill_since = now;
    }
    publish(lease);
}

}  // namespace shoal::host
