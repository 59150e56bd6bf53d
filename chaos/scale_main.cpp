// shoal-scale: measures large simulated clusters, and fails if they miss a target.
#include "chaos/scale/scale.h"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <ctime>
#include <sys/resource.h>

namespace {

using shoal::Duration;
using shoal::chaos::run_burst;
using shoal::chaos::run_packing;
using shoal::chaos::run_scale;
using shoal::chaos::ScaleResult;

double seconds_of(Duration duration) {
    return std::chrono::duration<double>{duration}.count();
}

bool require(bool holds, const char* otherwise) {
    if (!holds) std::printf("scale: FAILED: %s\n", otherwise);
    return holds;
}

void print_row(std::uint32_t nodes, std::uint32_t replicas, const ScaleResult& result,
               std::clock_t began) {
    rusage usage{};
    getrusage(RUSAGE_SELF, &usage);
    std::printf("%5u %8u %8.1f %9.0f %7.0f %10llu %10zu %10.1f %7ld %7ld\n", nodes, replicas,
                seconds_of(result.placed), 1000 * seconds_of(result.spread_median),
                1000 * seconds_of(result.spread_p99),
                static_cast<unsigned long long>(result.idle_bytes), result.idle_peers_max,
                seconds_of(result.replaced.value_or(Duration{})),
                (std::clock() - began) / CLOCKS_PER_SEC, usage.ru_maxrss / 1024);
    std::fflush(stdout);
}

// The idle traffic is compared with that of the first size.
bool report_scale(const std::vector<std::uint32_t>& sizes, std::uint32_t per_node,
                  std::uint64_t seed) {
    std::puts(
        "nodes replicas placed/s median/ms  p99/ms idle B/s  idle peers replaced/s   CPU/s     "
        "MiB");
    std::optional<std::uint64_t> first_idle_bytes;
    bool passes = true;
    for (const std::uint32_t nodes : sizes) {
        const auto began = std::clock();
        const auto result = run_scale(nodes, nodes * per_node, seed);
        if (!result) return require(false, "the cluster does not form, or does not place its jobs");
        print_row(nodes, nodes * per_node, *result, began);
        if (!first_idle_bytes) first_idle_bytes = result->idle_bytes;
        passes &= require(result->spread_p99 <= std::chrono::milliseconds{250},
                          "changes take over 250 ms");
        passes &= require(2 * result->idle_bytes <= 3 * *first_idle_bytes,
                          "idle traffic grows by over a half");
        passes &= require(result->replaced.has_value(),
                          "the replicas of the lost nodes are not replaced");
    }
    return passes;
}

bool report_packing(std::uint32_t nodes, std::uint64_t seed) {
    const auto result = run_packing(nodes, seed);
    if (!result) return require(false, "the cluster does not form");
    const double packing = result->utilization / result->best_fit;
    std::printf(
        "%u nodes: %.1f %% of the CPUs are reserved, which is %.3f of best fit; %llu of %llu "
        "awards are refused\n",
        nodes, 100 * result->utilization, packing, static_cast<unsigned long long>(result->refused),
        static_cast<unsigned long long>(result->awards));
    const std::uint32_t replicas = 20 * nodes;
    const auto burst = run_burst(nodes, replicas, seed);
    if (!burst) return require(false, "the cluster does not place a burst of jobs");
    std::printf(
        "%u replicas that are submitted at once run after %.2f s: %.0f decisions a second\n",
        replicas, seconds_of(*burst), replicas / seconds_of(*burst));
    return require(packing >= 0.95, "the packing is below 95 % of best fit") &&
           require(50 * result->refused <= result->awards, "over 2 % of the awards are refused");
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{"Measures large simulated clusters."};
    std::vector<std::uint32_t> sizes{100, 300};
    std::uint32_t per_node = 20;
    std::uint64_t seed = 1;
    bool packing = false;
    app.add_option("NODES", sizes, "sizes of the clusters")
        ->check(CLI::Range(10, 20'000))
        ->capture_default_str();
    auto* replicas = app.add_option("--replicas", per_node, "replicas for each node")
                         ->check(CLI::Range(0, 28))
                         ->capture_default_str();
    app.add_option("--seed", seed, "seed of the runs")->capture_default_str();
    app.add_flag("--packing", packing, "compare the placement with a central best-fit scheduler")
        ->excludes(replicas);
    CLI11_PARSE(app, argc, argv);
    if (!packing) return report_scale(sizes, per_node, seed) ? 0 : 1;
    return std::ranges::all_of(sizes,
                               [&](std::uint32_t nodes) { return report_packing(nodes, seed); })
               ? 0
               : 1;
}
