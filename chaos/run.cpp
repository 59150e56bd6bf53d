#include "chaos/run.h"

#include "chaos/everyday.h"
#include "chaos/nemesis.h"
#include "chaos/registrations.h"
#include "chaos/subnets.h"
#include "chaos/workload.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Until the predicate holds, watching the invariants; the time it took, or a violation.
Duration await(Cluster& cluster, Oracles& oracles, const std::string& name, Duration limit,
               const std::function<std::optional<std::string>()>& wrong, Instant healed) {
    const Instant end = healed + limit;
    auto still = wrong();
    while (still && cluster.now() < end && !oracles.violation()) {
        cluster.run_for(milliseconds{250});
        oracles.check_cluster();
        still = wrong();
    }
    if (still) {
        oracles.fail(name, *still + ", " +
                               std::to_string(std::chrono::duration_cast<seconds>(limit).count()) +
                               " s after healing");
    }
    return cluster.now() - healed;
}

agent::Config config_for(const RunOptions& options) {
    agent::Config config;
    // Deleted facts are forgotten while somebody is still away who has not heard of it, in every
    // third cluster because there are so many.
    config.store.own.tombstones_for = seconds{4};
    if (options.seed % 3 == 0) config.store.own.tombstone_bytes = 500;
    // In every fourth cluster a node that lacks much gets it in many pieces.
    if (options.seed % 4 == 0) config.store.answer_bytes = 16'000;
    // In every third cluster changes travel down a tree, however small it is, and sketches are
    // tiny.
    if (options.seed % 3 == 2) config.store.tree_above = config.store.sketch_cells = 1;
    // In every fifth cluster the registry is soon full. Everyday use needs room for its jobs.
    if (options.seed % 5 == 0 && !options.everyday) config.store.bytes_max = 1000;
    // Every other cluster waits less for unreachable nodes, because a run is short.
    if (options.seed % 2 == 0) config.placement.coordinator.delays.unreachable = seconds{5};
    // After a boot, a replica waits for a dependency on a lost host until this time is over, so it
    // must be within the limit of L4. The scenario `dependencies` covers the default.
    config.placement.executor.boot_patience = seconds{30};
    // Stored files are deleted while a node that needs them is cut off.
    config.files = {.unused_for = seconds{2}, .scan_every = seconds{1}};
    if (options.everyday) Everyday::shorten_memory(config.store);
    return config;
}

void await_subnets(Cluster& cluster, Oracles& oracles, const std::optional<Subnets>& subnets) {
    if (!subnets || oracles.violation()) return;
    (void)await(
        cluster, oracles, "L13", LivenessLimits{}.l2, [&] { return subnets->wrong(); },
        cluster.now());
}

// All that must come right, from the moment of healing on.
RunResult await_recovery(Cluster& cluster, Oracles& oracles,
                         const std::optional<Registrations>& registrations,
                         const std::optional<Subnets>& subnets) {
    RunResult result;
    const Instant healed = cluster.now();
    const LivenessLimits limits;
    const auto check = [&](const char* name, Duration limit, auto predicate) {
        if (oracles.violation()) return Duration{};
        return await(
            cluster, oracles, name, limit, [&] { return (oracles.*predicate)(); }, healed);
    };
    const auto& all = cluster.machines();
    const bool lost = std::any_of(all.begin(), all.end(), [](const auto& m) { return m->lost; });
    result.l1 = check("L1", limits.l1 + (lost ? limits.find_lost : Duration{}),
                      &Oracles::l1_views_are_true);
    result.l2 = check("L2", limits.l2, &Oracles::l2_stores_are_equal);
    const Duration replaced = lost ? limits.replace_lost : Duration{};
    result.l3 = check("L3", limits.l3 + replaced, &Oracles::l3_jobs_are_whole);
    const auto l6 = check("L6", limits.l6 + replaced, &Oracles::l6_jobs_are_up_to_date);
    (void)check("L2", l6 + limits.l3, &Oracles::l2_stores_are_equal);  // No piece is disputed now.
    (void)check("L3", l6 + limits.l3, &Oracles::l3_jobs_are_whole);
    (void)check("L4", l6 + limits.l4 + replaced, &Oracles::l4_nothing_waits);
    (void)check("L8", l6 + limits.l4 + replaced, &Oracles::l8_ended_jobs_are_gone);
    (void)check("L7", l6 + limits.l3 + replaced, &Oracles::l7_all_run_where_they_may);
    (void)check("L11", l6 + limits.l4 + replaced, &Oracles::l11_all_answer_alike);
    if (registrations && !oracles.violation()) {
        (void)await(
            cluster, oracles, "L12", l6 + limits.l4 + replaced,
            [&] { return registrations->wrong(); }, healed);
    }
    await_subnets(cluster, oracles, subnets);
    // Jobs that remove themselves are written for as long as some end.
    const Duration since = cluster.now() - healed;
    (void)check("L5", since + limits.l5, &Oracles::l5_disks_hold_what_is_shown);
    if (!oracles.violation()) oracles.check_at_rest();
    return result;
}

}  // namespace

RunResult run(const RunOptions& options) {
    Cluster cluster{{.nodes = options.nodes,
                     .wire = options.wire,
                     .hostile = options.hostile,
                     .hash = options.hash,
                     .narrate = options.narrate,
                     .agent = config_for(options)},
                    options.seed};
    Oracles oracles{cluster};
    Workload workload{cluster, oracles, cluster.random().fork()};
    cluster.set_observer(&workload);
    const Faults faults = Faults::draw(cluster.random());
    Nemesis nemesis{cluster, oracles, faults, cluster.random().fork()};

    // In every fourth cluster containers have subnets, and share ports.
    std::optional<Subnets> subnets;
    if (options.seed % 4 == 3) subnets.emplace(cluster, oracles, Random{~options.seed});
    for (Host host = 0; host < options.nodes; ++host) {
        cluster.machine(host).facts.routes = subnets.has_value();
        cluster.at(Instant{milliseconds{20} * host}, [&cluster, host] { cluster.boot(host); });
    }
    cluster.run_for(seconds{5} + milliseconds{20} * options.nodes);

    if (options.records > 0) {
        workload.fill(options.records, seconds{20});
        cluster.run_for(seconds{20});
    }

    const Instant end = cluster.now() + options.faults_for;
    // In every fourth cluster there are services that it did not start.
    std::optional<Registrations> registrations;
    if (options.seed % 4 == 1) {
        registrations.emplace(cluster, cluster.random().fork()).run_until(end);
    }
    if (subnets) subnets->mix_up_until(end);
    workload.run_until(end);
    nemesis.run_until(end);
    while (cluster.now() < end && !oracles.violation()) {
        cluster.run_for(std::min(options.cadence, end - cluster.now()));
        oracles.check_cluster();
    }

    RunResult result;
    // Corrupted packets that reach the decoders can claim anything of anybody, which no
    // authenticated network lets happen: such a run asks for safety of the machines alone.
    if (!oracles.violation() && !options.hostile) {
        nemesis.heal();
        result = await_recovery(cluster, oracles, registrations, subnets);
        if (!oracles.violation() && options.everyday) Everyday{cluster, oracles, workload}.run();
    }
    result.violation = oracles.violation();
    result.counters = cluster.counters();
    result.trace = cluster.trace();
    result.simulated = cluster.now().time_since_epoch();
    return result;
}

}  // namespace shoal::chaos
