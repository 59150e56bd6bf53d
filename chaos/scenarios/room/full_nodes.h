// Fills the nodes of a scenario with services and endless backlogs, and measures what really runs.
// Only CPUs are scarce.
#pragma once

#include "chaos/workload.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace shoal::chaos {

class FullNodes final : public Observer {
public:
    static constexpr Duration kTaskTime = std::chrono::seconds{3};
    static constexpr std::uint32_t kGraceMs = 2'000;

    // A series of small batches. A single large one would make every step slow.
    struct Backlog {
        std::string project{"night"};
        std::uint32_t cpu_milli = 1000;
        std::uint32_t waiting = 4;  // At least so many tasks wait.
        std::uint32_t batch_size = 6;
    };

    // The average thousandths of the cluster's CPUs that running containers reserve.
    struct Usage {
        std::uint64_t all = 0;
        std::map<std::string, std::uint64_t> projects{};
    };

    FullNodes(Cluster& cluster, Oracles& oracles, Workload& workload, bool narrates)
        : cluster_(cluster), oracles_(oracles), workload_(workload), narrates_(narrates) {}

    [[nodiscard]] static job::Spec service(std::string name, std::uint32_t cpu_milli,
                                           std::int32_t priority = 0);

    void submit(job::Spec spec);
    // These return when the job runs on that host. After place(), it may also run on the others.
    void pin(Host host, job::Spec spec);
    void place(Host host, const job::Spec& spec);

    // Fills the free room with tasks that end one after another, and then adds the backlog.
    void fill(const Backlog& backlog);
    void add(const Backlog& backlog);

    // Runs the cluster for that long.
    [[nodiscard]] Usage measure(Duration duration);
    // L61. Runs the cluster for that long.
    void expect_full(Duration duration);

    // These add a line to the narration.
    void report(const std::string& text) const;
    void report(const std::string& text, Duration duration) const;

    void container_runs(Instant now, const Machine& m, const placement::ContainerId& id) override;

private:
    void submit_tasks(const Backlog& backlog, std::uint32_t tasks);
    [[nodiscard]] const Machine& client() const;

    Cluster& cluster_;
    Oracles& oracles_;
    Workload& workload_;
    bool narrates_;
    std::map<std::string, std::set<std::uint32_t>> unstarted_;  // the tasks of each batch
};

}  // namespace shoal::chaos
