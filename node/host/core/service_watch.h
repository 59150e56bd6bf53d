// Tells the runtime's network which services there are, whenever that may have changed; and lets
// callers go elsewhere before a replica ends.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/service_index.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <utility>

namespace shoal::host {

// The result refers to `cluster`, and is valid until the loop turns.
[[nodiscard]] ServiceSources service_sources(const ClusterView& cluster);

class ServiceWatch {
public:
    using Tell = std::function<void(const ServiceTable&)>;

    // `cluster` must outlive it; `tell` is called on the loop, with what differs from the last.
    ServiceWatch(asio::io_context& loop, const ClusterView& cluster, Tell tell)
        : cluster_(cluster), tell_(std::move(tell)), alarm_(loop), partings_(loop) {}

    // The runtime has listed what runs here. Before that, the network stays as the last run left
    // it.
    void begin();
    // Looks once, a moment later: changes of claims, jobs and members often come together.
    // `key` is that of the fact or entry that has changed, if one has.
    void changed(const std::string& key);
    // Before a container starts, which will ask for names at once.
    void look();

    // Calls `stop` at once; or, if other replicas can take over, once every node has heard that
    // this one is to end and sends nothing new there.
    void part(const agent::StopContainer& what, std::function<void()> stop);

private:
    using Time = std::chrono::steady_clock::time_point;

    void await_partings();
    void read_published();

    ClusterView cluster_;
    Tell tell_;
    Alarm alarm_;
    bool begun_ = false;
    bool waiting_ = false;
    bool exemptions_changed_ = false;
    bool told_ = false;  // The runtime has the table as it is in the index.
    ServiceIndex index_;
    std::set<std::string> readdressed_;  // jobs whose containers got or lost addresses since then
    std::set<std::string> republished_;  // projects whose published addresses have changed
    std::set<NodeId> publishers_;        // the nodes whose addresses the table counts
    std::deque<std::pair<Time, std::function<void()>>> parting_;  // the next first
    Alarm partings_;
};

}  // namespace shoal::host
