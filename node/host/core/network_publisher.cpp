#include "node/host/core/network_publisher.h"

#include <chrono>

namespace shoal::host {
namespace {

constexpr std::chrono::milliseconds kPublishSoon{200};
constexpr std::chrono::seconds kPublishAgain{10};

}  // namespace

void NetworkPublisher::update(const ClusterView& cluster, NetworkNews network) {
    network_ = std::move(network);
    publish(cluster);
}

// A subnet is claimed only after the first sync, so that the claims of others are the older ones.
// The log is compared again later: it shows a fact once that is on disk, and may have refused one.
void NetworkPublisher::publish(const ClusterView& cluster) {
    const bool settled = cluster.settled();
    agent::HostFacts news;
    if (settled) {
        news.facts = agent::network_facts(cluster.store(), cluster.self(), network_->claim,
                                          network_->addresses, network_->virtual_addresses);
    }
    alarm_.set_in(settled && news.facts.empty() ? kPublishAgain : kPublishSoon,
                  [this, &cluster] { publish(cluster); });
    if (!news.facts.empty()) feed_(std::move(news));
}

}  // namespace shoal::host
