// Scenarios: scripted runs of a small cluster, each about one feature. The seed varies the timing
// and chooses the nodes that fail.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace shoal::chaos {

struct ScenarioOptions {
    std::uint64_t seed = 1;
    bool narrate = false;
};

struct NamedScenario {
    const char* name = "";
    std::optional<Violation> (*run)(const ScenarioOptions& options) = nullptr;
    std::uint64_t test_seeds = 1;  // how many seeds the unit tests run
};

[[nodiscard]] const std::vector<NamedScenario>& all_scenarios();
// Returns null for an unknown name.
[[nodiscard]] const NamedScenario* find_scenario(std::string_view name);

enum class ReleaseStory : std::uint8_t {
    RollsBack,          // a version fails at once or late, while an agent restarts
    TwoBadInARow,       // a second bad version is written during the release of the first
    LosesANode,         // a good version loses the node of its first replica
    FailsOnOneSide,     // a version fails in a partition, except on the node that is alone
    OpensAVolume,       // a version fails after it has used the volume
    StopsFirst,         // an update, a move and a failure with `order: stop-first`
    LosesTheJudge,      // the node that noted a failure is lost and forgotten
    WaitsForMigration,  // a node is lost while the new version waits for a job that has failed
    PromotesCanaries,   // canaries outlast an agent's restart and a lost or excluded node
    EndsCanaries,       // canaries are replaced, taken back, and fail
    NeverGetsReady,     // a node is lost while no replica of the new version has been healthy
};

enum class ScheduleStory : std::uint8_t {
    AgentKills,              // 200 ticks
    HostKills,               // 60 ticks
    Partitions,              // 60 ticks
    KeptPartitions,          // of a job with `on_partition: keep`
    UnreachableCoordinator,  // of such a job: it is alive, but a stand-in gets no answer
    ClocksGoBack,            // a local time occurs twice
};

// Each level adds to the one before.
enum class VolumeFaults : std::uint8_t {
    Moves,      // no takeover is allowed, so no write may be lost
    Takeovers,  // automatic and requested ones, and restores
    Disks,      // a disk is lost or rolled back
};

[[nodiscard]] std::optional<Violation> run_volume_faults(VolumeFaults level,
                                                         const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_volume_takeovers(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_volume_identity(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_volume_dependents(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_connected_volumes(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_alerts(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_backlog(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_full_failover(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_volume_room(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_spreading(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_priorities(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_batches(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_large_batch(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_callers(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_expiry(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_history(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_project_releases(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_safe_defaults(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_hooks(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_maintenance(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_beside_older_node(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_pods(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_dependencies(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_reloads(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_secrets(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_shares(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_image_groups(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_missed_news(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_nat(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_stalls(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_addresses(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_provider_addresses(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_late_return(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_platforms(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_tree(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_trust_absence(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_trust_recovery(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_trust_thief(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_trust_tokens(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_release(ReleaseStory story,
                                                   const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_resumed_chains(const ScenarioOptions& options);
[[nodiscard]] std::optional<Violation> run_schedules(ScheduleStory story,
                                                     const ScenarioOptions& options);

}  // namespace shoal::chaos
