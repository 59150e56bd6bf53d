// One seed from boot to verdict: a safety phase in which anything may break, then a healed one in
// which everything must come right within stated times.
#pragma once

#include "chaos/cluster.h"
#include "chaos/oracles.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::chaos {

struct RunOptions {
    std::uint32_t nodes = 100;
    std::uint64_t seed = 1;
    std::uint32_t records = 0;  // what each node writes before anything breaks
    Duration faults_for = std::chrono::seconds{40};
    bool wire = true;
    bool hostile = false;
    bool hash = true;
    bool narrate = false;
    bool everyday = false;  // after healing, go on with an hour of everyday use
    Duration cadence = std::chrono::milliseconds{500};  // of whole-cluster predicates
};

// How long after healing each liveness invariant may take to come true. L3 includes the delays
// before a lost replica is replaced (placement/model/delays.h) and the 5 s for which a duplicate
// lingers.
struct LivenessLimits {
    Duration l1 = std::chrono::seconds{10};
    // On top of l1 if a host was lost for good. The node that finds it silent may have been cut off
    // until now, and must first trust its own probes again (Lifeguard).
    Duration find_lost = std::chrono::seconds{10};
    Duration l2 = std::chrono::seconds{15};
    Duration l3 = std::chrono::seconds{45};
    Duration l4 = std::chrono::seconds{45};
    // Longer than l3: jobs are updated one after another, and each in parts that must prove
    // themselves.
    Duration l6 = std::chrono::seconds{180};
    Duration l5 = std::chrono::seconds{5};
    // On top of l3, l4 and l6 if a host was lost for good, which others know by its silence alone.
    Duration replace_lost = placement::Delays{}.unreachable;
};

struct RunResult {
    std::optional<Violation> violation{};
    Counters counters{};
    std::uint64_t trace = 0;
    Duration simulated{};
    Duration l1{}, l2{}, l3{};  // after healing
};

[[nodiscard]] RunResult run(const RunOptions& options);

}  // namespace shoal::chaos
