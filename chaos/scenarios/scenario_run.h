// The base of every scenario: a small cluster under the invariants of the general run, a client,
// and the steps that scenarios have in common.
#pragma once

#include "chaos/cluster.h"
#include "chaos/observer_list.h"
#include "chaos/oracles.h"
#include "chaos/scenarios/scenarios.h"
#include "chaos/workload.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {

class ScenarioRun {
protected:
    using Replica = std::pair<Host, placement::ContainerId>;
    using Replicas = std::set<Replica>;

    ScenarioRun(Host nodes, const ScenarioOptions& options, const agent::Config& config = {});

    [[nodiscard]] Cluster& cluster() { return cluster_; }

    [[nodiscard]] const Cluster& cluster() const { return cluster_; }

    [[nodiscard]] Oracles& oracles() { return oracles_; }

    [[nodiscard]] Workload& workload() { return workload_; }

    [[nodiscard]] Random& random() { return random_; }

    // The observer sees every event, after the general invariants were checked.
    void watch(Observer& observer) { observers_.add(observer); }

    // Boots all nodes and gives them that long to find each other.
    void start(Duration duration);
    // Returns the first violation of the run.
    [[nodiscard]] std::optional<Violation> finish();

    // Runs until the condition holds, and fails the invariant if it does not within the limit.
    void expect(const char* invariant, const std::string& otherwise,
                const std::function<bool()>& holds, Duration limit = std::chrono::seconds{170},
                Duration cadence = std::chrono::milliseconds{250});
    // Runs for 200 ms and a random part of `ms`.
    void run_up_to(std::uint64_t ms);

    void write_entry(Host host, std::string key, Bytes body);
    // Kills the agent and starts it again 100 ms later.
    void crash_agent(Host host);
    // Kills the agent when its disk has everything, such as the exit of a container.
    void kill_agent_after_sync(Host host);
    // The host never returns.
    void lose(Host host);

    [[nodiscard]] Host any_host();
    [[nodiscard]] const placement::View& view_of(Host host) const;
    // The running containers of that job, or of all jobs.
    [[nodiscard]] Replicas replicas(const std::string& name = {}) const;

private:
    Cluster cluster_;
    Oracles oracles_;
    Workload workload_;
    Random random_;
    ObserverList observers_;
    std::uint64_t writes_ = 0;
};

}  // namespace shoal::chaos
