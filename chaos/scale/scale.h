// Measurements of large simulated clusters. They run the whole agent, without the invariants of the
// general run, which would take most of the time and memory.
#pragma once

#include "chaos/cluster.h"
#include "node/job/spec.h"

#include <cstdint>
#include <optional>

namespace shoal::chaos {

struct ScaleResult {
    Duration placed{};         // from the first job until all replicas run
    Duration spread_median{};  // from a change until the last node has it
    Duration spread_p99{};
    std::uint64_t idle_bytes = 0;    // that a node sends in a second, without headers
    std::size_t idle_peers_max = 0;  // with which one node has used streams in that idle minute
    std::optional<Duration>
        replaced;  // from the loss of a tenth of the nodes until all replicas run
};

// Nothing: the cluster has not formed, or has not placed its jobs.
[[nodiscard]] std::optional<ScaleResult> run_scale(std::uint32_t nodes, std::uint32_t replicas,
                                                   std::uint64_t seed);

// Submits all replicas in the same instant, and returns the time until they run.
[[nodiscard]] std::optional<Duration> run_burst(std::uint32_t nodes, std::uint32_t replicas,
                                                std::uint64_t seed);

struct PackingResult {
    // The share of the CPUs that is reserved when the tenth job finds no room.
    double utilization = 0;
    double best_fit = 0;  // the same for a central best-fit scheduler
    std::uint64_t awards = 0;
    std::uint64_t refused = 0;
};

[[nodiscard]] std::optional<PackingResult> run_packing(std::uint32_t nodes, std::uint64_t seed);

// ---- for all of them

[[nodiscard]] ClusterOptions large_cluster_options(std::uint32_t nodes);

// Boots all nodes, and waits until each has the facts of all others.
[[nodiscard]] bool form_cluster(Cluster& cluster);

// Submits the job at a random node.
void submit_anywhere(Cluster& cluster, job::Spec spec);

}  // namespace shoal::chaos
