#include "node/host/core/service_watch.h"

#include "node/agent/address_records.h"
#include "node/agent/facts.h"
#include "node/catalog/answers.h"
#include "node/host/core/isolation_policy.h"

#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::milliseconds kLookSoon{20};
// How long a replica still serves after its end was announced. Usually all nodes have heard of it,
// and changed their rules, in a fifth of that; busy nodes need longer.
constexpr std::chrono::milliseconds kParting{1000};

// Whether gateways send requests to the replica, and have another one to send them to.
bool has_route_successors(const placement::View& view, const placement::ContainerId& id) {
    return view.routed.contains(id.slot.job) &&
           catalog::candidates_for(view, id.slot.job).size() > 1;
}

}  // namespace

ServiceSources service_sources(const ClusterView& cluster) {
    ServiceSources out{.view = cluster.view(), .ledger = cluster.ledger()};
    for (const auto& member : cluster.membership().members()) {
        const auto& node = member.claim.about;
        if (node == cluster.self()) out.self = member.claim.endpoint.ip;
        if (node == cluster.self() || member.standing == Standing::Left) continue;
        // Without an address, a node has no tunnel, no host ports here, and no served replicas.
        if (member.exclusion != Exclusion::None) continue;
        out.addresses[node] = member.claim.endpoint.ip;
    }
    out.subnets = agent::subnet_claims(cluster.store(), cluster.self());
    out.address_of = [&cluster](const NodeId& node, const placement::ContainerId& id) {
        return agent::container_address(cluster.store(), cluster.self(), node, id);
    };
    out.is_exempt = [cluster](const std::string& job) {
        return isolation::is_exempt(cluster, job);
    };
    out.reads_metadata = [cluster](const std::string& job) {
        return isolation::reads_metadata(cluster, job);
    };
    return out;
}

void ServiceWatch::part(const agent::StopContainer& what, std::function<void()> stop) {
    // If the whole job ends, no other replica takes over, and a container that is to be killed at
    // once does not wait.
    const bool whole = what.reason == placement::StopReason::JobDeleted ||
                       what.reason == placement::StopReason::Expired;
    const bool missed = !whole && what.grace_ms > 0 &&
                        (index_.has_successors(placement::replica_id(what.id)) ||
                         has_route_successors(cluster_.view(), what.id));
    if (!missed) return stop();
    parting_.emplace_back(std::chrono::steady_clock::now() + kParting, std::move(stop));
    if (parting_.size() == 1) await_partings();
}

void ServiceWatch::await_partings() {
    partings_.set_at(parting_.front().first, [this] {
        if (parting_.empty()) return;  // Called again because the last one threw.
        const auto stop = std::move(parting_.front().second);
        parting_.pop_front();
        if (!parting_.empty()) await_partings();
        stop();
    });
}

void ServiceWatch::begin() {
    begun_ = true;
    look();
}

void ServiceWatch::changed(const std::string& key) {
    if (begun_ && key.starts_with(agent::kVirtualAddressPrefix)) {
        republished_.insert(key.substr(agent::kVirtualAddressPrefix.size()));
    } else if (begun_ && key.starts_with(agent::kNetworkPrefix)) {
        const auto of = placement::parse_claim_key(key.substr(agent::kNetworkPrefix.size()));
        if (of) readdressed_.insert(of->slot.job);
    }
    if (key.starts_with(isolation::kPrefix)) exemptions_changed_ = true;
    if (!begun_ || std::exchange(waiting_, true)) return;
    alarm_.set_in(kLookSoon, [this] {
        waiting_ = false;
        look();
    });
}

void ServiceWatch::read_published() {
    auto publishers = agent::address_publishers(cluster_.view());
    agent::update_published(index_.published(), cluster_.store(), cluster_.view(),
                            publishers == publishers_ ? &republished_ : nullptr);
    publishers_ = std::move(publishers);
    republished_.clear();
}

void ServiceWatch::look() {
    if (!begun_) return;
    read_published();
    if (std::exchange(exemptions_changed_, false)) {
        for (const auto& [job, known] : cluster_.view().jobs) {
            readdressed_.insert(job);
        }
    }
    if (index_.update(service_sources(cluster_), std::exchange(readdressed_, {}))) told_ = false;
    if (told_) return;
    tell_(index_.table());
    told_ = true;
}

}  // namespace shoal::host
